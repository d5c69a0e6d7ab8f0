// A fake HTTP endpoint that accepts every call.
import type { StandIn } from "../system/stand-in.ts";
import type { Settings } from "./system.ts";

export const standIn: StandIn<Settings> = {
  settings: { checkPath: "/healthz" },
  answer: () => ({ status: 200, body: { ok: true } }),
};
