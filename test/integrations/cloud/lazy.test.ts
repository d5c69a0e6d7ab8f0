// Tests that no cloud's library is loaded before a credential is needed.
import assert from "node:assert/strict";
import { registerHooks } from "node:module";
import { test } from "node:test";
import { startFakeClouds } from "../../support/fake-clouds.ts";
import { useVariables } from "../../support/variables.ts";

test("the bot loads no cloud's library at its start, and then only the one that it uses", async (t) => {
  const loaded = new Set<string>();
  const hooks = registerHooks({
    resolve(name, context, next) {
      for (const vendor of /^(?:@aws-sdk|@smithy|@azure|google-auth-library)/.exec(name) ?? []) loaded.add(vendor);
      return next(name, context);
    },
  });
  t.after(() => hooks.deregister());
  useVariables(t, (await startFakeClouds(t)).googleMetadata);
  await import("../../../src/app/start-bot.ts");
  const { azureTokens, eksTokens, googleTokens } = await import("../../../src/integrations/cloud/index.ts");
  azureTokens({ scope: "any" }, Date);
  eksTokens({ cluster: "any" }, Date);
  const google = googleTokens({ scopes: ["any"] }, Date);
  assert.deepEqual([...loaded], []);
  await google.get();
  assert.deepEqual([...loaded], ["google-auth-library"]);
});
