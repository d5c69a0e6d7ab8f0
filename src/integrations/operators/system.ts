// Defines the operators system: a registry in NATS JetStream, and one listening process for each operator.
import { isRefusal } from "../../core/refusal.ts";
import { actions } from "../../operator-kit/protocol.ts";
import { type Connected, defineNatsSystem } from "../system/over-nats.ts";
import { operatorEffect } from "./operator-effect.ts";
import { readRegistry } from "./registry.ts";
import { resourceEffect } from "./resource-effect.ts";

export const system = defineNatsSystem<Connected>({
  name: "operators",
  title: "Operators",
  openOverNats: (connected) => connected,
  async examine(connected) {
    const registry = await readRegistry(connected);
    return isRefusal(registry) ? registry : null;
  },
  async resources(connected) {
    const registry = await readRegistry(connected);
    if (isRefusal(registry)) return registry;
    return Object.keys(registry.claims).map((id) => {
      const [workspace = "", name = ""] = id.split("/");
      return { workspace, name };
    });
  },
  effects: (connected) => ({
    open(change, key) {
      if (change.effect === "operator-apply" || change.effect === "operator-delete")
        return operatorEffect(connected, change);
      const action = actions.find((name) => change.effect === `resource-${name}`);
      return action === undefined ? null : resourceEffect(connected, change, { action, key });
    },
  }),
});
