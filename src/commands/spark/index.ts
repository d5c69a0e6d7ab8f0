// Lists the verbs for applications of the Spark Operator.
import { sparkExecutors } from "./executors.ts";
import { sparkKill } from "./kill.ts";
import { sparkList } from "./list.ts";
import { sparkLogs } from "./logs.ts";
import { sparkRerun } from "./rerun.ts";
import { sparkResume } from "./resume.ts";
import { sparkSize } from "./size.ts";
import { sparkStatus } from "./status.ts";
import { sparkSuspend } from "./suspend.ts";

const reads = [sparkList, sparkStatus, sparkLogs, sparkExecutors, sparkSize] as const;

export const sparkVerbs = {
  title: "Spark",
  verbs: [...reads, sparkRerun, sparkSuspend, sparkResume, sparkKill],
} as const;
