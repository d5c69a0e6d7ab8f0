// Tests that no cloud's library is loaded before a credential is needed.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { startFakeClouds } from "../../support/fake-clouds.ts";
import { nodeArgs } from "../../support/from-sources.ts";

/** For a process of its own: other test files load the libraries into this one. */
const script = `
  const loaded = new Set();
  process.getBuiltinModule("node:module").registerHooks({
    resolve(name, context, next) {
      for (const vendor of /^(?:@aws-sdk|@smithy|@azure|google-auth-library)/.exec(name) ?? []) loaded.add(vendor);
      return next(name, context);
    },
  });
  await import("./src/app/start-bot.ts");
  const { azureTokens, eksTokens, googleTokens } = await import("./src/integrations/cloud/index.ts");
  azureTokens({ scope: "any" }, Date);
  eksTokens({ cluster: "any" }, Date);
  const google = googleTokens({ scopes: ["any"] }, Date);
  const atStart = [...loaded];
  await google.get();
  console.log(JSON.stringify([atStart, [...loaded]]));
`;

test("the bot loads no cloud's library at its start, and then only the one that it uses", async (t) => {
  const fake = await startFakeClouds(t);
  const env = { ...process.env, ...fake.googleMetadata };
  const { stdout } = await promisify(execFile)(process.execPath, nodeArgs("--input-type=module", "-e", script), {
    env,
  });
  assert.deepEqual(JSON.parse(stdout), [[], ["google-auth-library"]]);
});
