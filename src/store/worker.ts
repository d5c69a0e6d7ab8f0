// The entry point of the SQLite worker thread.
import { parentPort, workerData } from "node:worker_threads";
import { serve } from "./serve.ts";
import type { WorkerSettings } from "./worker-messages.ts";

if (parentPort !== null) serve(parentPort, workerData as WorkerSettings);
