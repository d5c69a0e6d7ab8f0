// Lists the cases of the diagnosis exam: twenty faults, and twenty healthy states that look alarming.
import type { ExamCase } from "./exam.ts";
import { jobFaults } from "./faults-jobs.ts";
import { makeFaults } from "./faults-make.ts";
import { placeFaults } from "./faults-place.ts";
import { probeFaults } from "./faults-probes.ts";
import { reachFaults } from "./faults-reach.ts";
import { runFaults } from "./faults-run.ts";
import { startFaults } from "./faults-start.ts";
import { storageFaults } from "./faults-storage.ts";
import { placeOddities } from "./oddities-place.ts";
import { podOddities } from "./oddities-pods.ts";
import { releaseOddities } from "./oddities-releases.ts";
import { workOddities } from "./oddities-work.ts";

export const faults: readonly ExamCase[] = [
  ...startFaults(),
  ...runFaults(),
  ...probeFaults(),
  ...placeFaults(),
  ...storageFaults(),
  ...reachFaults(),
  ...makeFaults(),
  ...jobFaults(),
];

export const oddities: readonly ExamCase[] = [
  ...podOddities(),
  ...releaseOddities(),
  ...workOddities(),
  ...placeOddities(),
];
