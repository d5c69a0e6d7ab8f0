// A fake chart repository with an empty index, for the contract of health checks.

import type { Settings } from "../../../src/integrations/helm-repositories/system.ts";
import type { FakeSystem } from "../system/fake.ts";

export const fakeRepository: FakeSystem<Settings> = {
  settings: {},
  answer: ({ path }) =>
    path === "/index.yaml" ? { status: 200, text: "apiVersion: v1\nentries: {}\n" } : { status: 404, text: "" },
};
