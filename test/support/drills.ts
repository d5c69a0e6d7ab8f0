// Drill test helpers: a policy that allows drills, and workloads to run them on.
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { oneApproval, requestAndComplete } from "./chat.ts";
import { waitForPost } from "./incidents.ts";
import { waitForFirstRevision } from "./scenario-steps.ts";
import { ana, type TestEnv } from "./test-env.ts";

export const withDrills = (text: string): string =>
  oneApproval(text).replace(
    "  rules:\n",
    "  rules:\n    - { name: drills, when: { verbs: drill start }, allow: true }\n",
  );

export async function seedThreeReplicas({ cluster }: TestEnv, name: string): Promise<void> {
  cluster.objects.put(deployment({ namespace: "shop", name, image: "registry.acme.example/shop/web:v1", replicas: 3 }));
  await waitForFirstRevision(cluster, name);
}

/** Ana requests it on a new workload, and Ben approves. */
export async function startApprovedDrill(testEnv: TestEnv, name: string, words = `service-down shop/${name}`) {
  await seedThreeReplicas(testEnv, name);
  // A name without its namespace is looked up in the watch cache.
  await testEnv.idle();
  const card = await requestAndComplete(testEnv, ana, `drill start ${words}`);
  const { text } = await waitForPost(testEnv, "#general", new RegExp(`Incident inc-\\d+: Drill: P2 ${name} `));
  const id = /inc-\d+/.exec(text)?.[0];
  const room = `#${id}-drill-${name}`;
  await waitForPost(testEnv, room, /This is a drill with a real fault/);
  return { id, room, card };
}
