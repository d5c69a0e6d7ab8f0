// `countersign operator`: prints the manifest of an operator that comes with the kit, or runs it.

import { stringify } from "yaml";
import { readLimited } from "../core/files/read-limited.ts";
import { BrokerFailure } from "../core/ports/broker.ts";
import { systemClock } from "../core/time/system-clock.ts";
import type { Adapter } from "../operator-kit/adapter.ts";
import { adapters } from "../operator-kit/adapters/index.ts";
import { manifestOf, type ServeOptions, serveOperator } from "../operator-kit/index.ts";
import { sampleAdapter } from "../operator-kit/sample.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";
import { openLog } from "./log.ts";
import { waitForStopSignal } from "./stop-signal.ts";

export const operator: CliRun = async ([subcommand = "", operatorName, ...others], env) => {
  const allAdapters = [...adapters, sampleAdapter(systemClock.now)];
  const namesHint = `NAME is one of ${allAdapters.map(({ name }) => name).join(", ")}.`;
  if (!["manifest", "run"].includes(subcommand) || operatorName === undefined || others.length > 0)
    throw new UsageError(`Type countersign operator manifest NAME, or countersign operator run NAME. ${namesHint}`);
  const adapter = allAdapters.find(({ name }) => name === operatorName);
  if (adapter === undefined) throw new UsageError(`There is no operator “${operatorName}”. ${namesHint}`);
  if (subcommand === "run") return run(adapter, env);
  const variables = Object.entries(adapter.variables).map(([name, description]) => `#   ${name}: ${description}\n`);
  const variablesComment =
    variables.length === 0 ? "" : `# countersign operator run ${operatorName} reads:\n${variables.join("")}`;
  process.stdout.write(
    variablesComment + stringify(manifestOf({ name: operatorName, description: adapter.title, operators: [adapter] })),
  );
  return 0;
};

async function run({ name, open }: Adapter, env: NodeJS.ProcessEnv): Promise<number> {
  const nats = natsOptions(env);
  const operators = [open((variable) => env[variable])];
  const log = openLog(env.COUNTERSIGN_LOG_LEVEL ?? "info");
  const served = await serveOperator({ name, operators, nats, log }).catch((error: unknown) => {
    throw error instanceof BrokerFailure ? new Error(`The server of NATS_URL can't be used: ${error.message}.`) : error;
  });
  const signal = waitForStopSignal();
  log.info("operator is serving", { operator: name });
  await signal;
  await served.stop();
  return 0;
}

function natsOptions({
  NATS_URL: url,
  NATS_USER: user,
  NATS_TOKEN: token,
  NATS_CA_FILE: ca,
}: NodeJS.ProcessEnv): ServeOptions["nats"] {
  if (!url)
    throw new UsageError("NATS_URL is not set. Set it to tls://HOST:PORT, or nats://HOST:PORT in a private network.");
  return { url, ...(user && { user }), ...(token && { token }), ...(ca && { ca: readLimited(ca).toString() }) };
}
