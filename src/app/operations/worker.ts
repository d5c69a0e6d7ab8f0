// The entry point of the health listener's thread.
import { parentPort, workerData } from "node:worker_threads";
import type { ListenerOptions } from "./messages.ts";
import { onMainLoopAnswer, serve } from "./serve.ts";

serve(workerData as ListenerOptions);
parentPort?.on("message", onMainLoopAnswer);
