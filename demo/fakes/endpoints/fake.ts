// A fake HTTP endpoint that accepts every call.

import type { Settings } from "../../../src/integrations/endpoints/system.ts";
import type { FakeSystem } from "../system/fake.ts";

export const fakeEndpoint: FakeSystem<Settings> = {
  settings: { checkPath: "/healthz" },
  answer: () => ({ status: 200, body: { ok: true } }),
};
