// Lists the verbs for Helm releases.

import { helmDiff } from "./diff.ts";
import { helmHistory } from "./history.ts";
import { helmInstall } from "./install.ts";
import { helmList } from "./list.ts";
import { helmManifest } from "./manifest.ts";
import { helmRollback } from "./rollback.ts";
import { helmTest } from "./run-tests.ts";
import { helmStatus } from "./status.ts";
import { helmUninstall } from "./uninstall.ts";
import { helmUpgrade } from "./upgrade.ts";
import { helmValues } from "./values.ts";

export const helmVerbs = {
  title: "Helm",
  verbs: [
    helmList,
    helmStatus,
    helmHistory,
    helmValues,
    helmManifest,
    helmDiff,
    helmRollback,
    helmUpgrade,
    helmInstall,
    helmUninstall,
    helmTest,
  ],
} as const;
