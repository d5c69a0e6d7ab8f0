// Assembles the GitHub Actions integration from its verbs.
import type { AnySystem } from "../system/define.ts";
import { cancel } from "./cancel.ts";
import { deploy } from "./deploy.ts";
import { rerun } from "./rerun.ts";
import { run } from "./run.ts";
import { show } from "./show.ts";
import { system } from "./system.ts";
import { workflows } from "./workflows.ts";

export const githubActions: AnySystem = { ...system, verbs: [workflows, show, run, rerun, cancel, deploy] };
