// Registers DataOS twice under one name: as a target of temporary access, and as a server with resources.

import { accessTargets } from "../system/access-target.ts";
import { type AnySystem, defineSystem } from "../system/define.ts";
import { system } from "./system.ts";
import { dataosTarget } from "./target.ts";
import { apply } from "./verbs/apply.ts";
import { remove } from "./verbs/delete.ts";
import { details, get } from "./verbs/get.ts";
import { log } from "./verbs/log.ts";
import { pause, resume, run, stop } from "./verbs/run-control.ts";
import { runtime } from "./verbs/runtime.ts";
import { scale } from "./verbs/scale.ts";
import { scaling } from "./verbs/scaling.ts";
import { schedule } from "./verbs/schedule.ts";
import { schedules } from "./verbs/schedules.ts";

const type = "application/json";

export const dataos = defineSystem({
  name: "dataos",
  title: "DataOS",
  configured: accessTargets("dataos", ({ name, base: url, claim, roles }) => ({
    url,
    settings: { name, claim, useCases: [...roles.values()] },
  })),
  headers: { accept: type, "content-type": type },
  open: dataosTarget,
  examine: (target) => target.examine(),
  members: (target) => target,
});

export const dataosResources: AnySystem = {
  ...system,
  verbs: [get, details, runtime, log, schedules, apply, remove, run, pause, resume, stop, scale, schedule, scaling],
};
