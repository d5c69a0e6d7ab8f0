// The entry point of the health listener's thread.
import { parentPort, workerData } from "node:worker_threads";
import type { ListenerOrders } from "./messages.ts";
import { hear, serve } from "./serve.ts";

serve(workerData as ListenerOrders);
parentPort?.on("message", hear);
