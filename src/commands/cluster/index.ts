// Lists the verbs that read and change Kubernetes objects.

import { exec } from "../exec/exec.ts";
import { apply } from "./apply.ts";
import { autoscale } from "./autoscale.ts";
import { changes } from "./changes.ts";
import { cordon } from "./cordon.ts";
import { deleteObject } from "./delete.ts";
import { describe } from "./describe.ts";
import { diagnose } from "./diagnose.ts";
import { diff } from "./diff.ts";
import { drain } from "./drain.ts";
import { events } from "./events.ts";
import { expand } from "./expand.ts";
import { get } from "./get.ts";
import { history } from "./history.ts";
import { logs } from "./logs.ts";
import { patch } from "./patch.ts";
import { pause } from "./pause.ts";
import { reach } from "./reach.ts";
import { restart } from "./restart.ts";
import { resume } from "./resume.ts";
import { rightsize } from "./rightsize.ts";
import { rollback } from "./rollback.ts";
import { run } from "./run.ts";
import { scale } from "./scale.ts";
import { search } from "./search.ts";
import { setConfig } from "./set-config.ts";
import { setEnv } from "./set-env.ts";
import { setImage } from "./set-image.ts";
import { setResources } from "./set-resources.ts";
import { status } from "./status.ts";
import { top } from "./top.ts";
import { traces } from "./traces.ts";
import { uncordon } from "./uncordon.ts";
import { whoCan } from "./who-can.ts";

export const cluster = {
  title: "Kubernetes",
  verbs: [
    status,
    diagnose,
    reach,
    get,
    describe,
    logs,
    search,
    traces,
    events,
    changes,
    top,
    rightsize,
    history,
    diff,
    whoCan,
    apply,
    rollback,
    restart,
    scale,
    autoscale,
    expand,
    setImage,
    setEnv,
    setResources,
    setConfig,
    patch,
    run,
    exec,
    pause,
    resume,
    cordon,
    uncordon,
    drain,
    deleteObject,
  ],
} as const;
