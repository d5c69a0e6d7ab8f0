// Child process that upgrades a store, and kills itself with SIGKILL right before or after the first statement with some text.
import { randomBytes } from "node:crypto";
import { hashRecord } from "../../src/audit/chain.ts";
import { openStore } from "../../src/store/open.ts";
import { WorkerClient } from "../../src/store/worker-client.ts";
import { manualClock, silent } from "../store/samples.ts";

const [directory = "", when = "", text = ""] = process.argv.slice(2);
const { send } = WorkerClient.prototype;

WorkerClient.prototype.send = async function (message, deadlineMs) {
  const isMeant = message.statements.some(({ sql }) => sql.includes(text));
  if (isMeant && when === "before") process.kill(process.pid, "SIGKILL");
  const results = await send.call(this, message, deadlineMs);
  if (isMeant) process.kill(process.pid, "SIGKILL");
  return results;
};

const store = await openStore({ directory, clock: manualClock(), random: randomBytes, log: silent, seal: hashRecord });
await store.close();
