// Defines a Trino or Presto coordinator as an outside system.
import { queryEngineSystem } from "../../core/ports/query-engine.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineSystem } from "../system/define.ts";
import { type Coordinator, openCoordinator } from "./coordinator.ts";
import { effects } from "./effects.ts";
import { type Settings, settings } from "./settings.ts";

export const system = defineSystem<Coordinator, Settings>({
  name: queryEngineSystem,
  title: "Query engine",
  settings,
  // USER:PASSWORD is for the password authenticators; no JWT has a colon.
  authorization: (token) =>
    token.includes(":") ? `Basic ${Buffer.from(token).toString("base64")}` : `Bearer ${token}`,
  open: openCoordinator,
  effects,
  engine: (coordinator) => coordinator,
  examine: async (coordinator) => {
    const found = await coordinator.active();
    return isRefusal(found) ? found : null;
  },
});
