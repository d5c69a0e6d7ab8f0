// Drill test helpers: a policy that allows drills, and workloads to run them on.
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { posted } from "./incidents.ts";
import { released } from "./story.ts";
import { carriedOut, oneApproval, tellOnce } from "./talk.ts";
import { ana, type Town } from "./town.ts";

export const withDrills = (text: string): string =>
  oneApproval(text).replace(
    "  rules:\n",
    "  rules:\n    - { name: drills, when: { verbs: drill start }, allow: true }\n",
  );

export async function plantThree({ cluster }: Town, name: string): Promise<void> {
  cluster.objects.put(deployment({ namespace: "shop", name, image: "registry.acme.example/shop/web:v1", replicas: 3 }));
  await released(cluster, name);
}

/** Ana requests it on a new workload, and Ben approves. */
export async function drilled(town: Town, name: string, words = `service-down shop/${name}`) {
  await plantThree(town, name);
  // A name without its namespace is looked up in the watch cache.
  await tellOnce(town, ana, `status ${name}`, /⛔/);
  const card = await carriedOut(town, ana, `drill start ${words}`);
  const { text } = await posted(town, "#general", new RegExp(`Incident inc-\\d+: Drill: P2 ${name} `));
  const id = /inc-\d+/.exec(text)?.[0];
  const room = `#${id}-drill-${name}`;
  await posted(town, room, /This is a drill with a real fault/);
  return { id, room, card };
}
