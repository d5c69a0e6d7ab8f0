// A fake HTTP endpoint that accepts every call.
import type { FakeSystem } from "../system/fake.ts";
import type { Settings } from "./system.ts";

export const fakeEndpoint: FakeSystem<Settings> = {
  settings: { checkPath: "/healthz" },
  answer: () => ({ status: 200, body: { ok: true } }),
};
