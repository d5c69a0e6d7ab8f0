// Runs in the sandbox: starts the control plane and the node, then the command of its arguments. Without one it waits.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { startSharedCluster } from "../cluster/shared.ts";
import { startNode } from "./start.ts";

const folder = process.env.TEST_NODE;
const { cluster, variables } = await startSharedCluster(process.env, { hasRealNode: true });
await startNode(cluster);
console.error(`test bed: a real node after ${process.uptime().toFixed(1)} s`);
const env = { ...process.env, ...variables, KUBECONFIG: cluster.kubeconfig("admin") };
writeFileSync(
  join(folder, "environment"),
  Object.entries(env)
    .map((entry) => `${entry.join("=")}\0`)
    .join(""),
);
const [program, ...args] = process.argv.slice(2);
if (program === undefined) console.log(`bash test/node/enter.sh ${folder} kubectl get nodes`);
else process.exit((await once(spawn(program, args, { env, stdio: "inherit" }), "exit"))[0] ?? 1);
