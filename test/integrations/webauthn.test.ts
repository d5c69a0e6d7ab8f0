// Tests that a signature counts only under the id of the key that made it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { webAuthn } from "../../src/integrations/webauthn/verify.ts";
import { makeAuthenticator } from "../support/authenticator.ts";

test("a valid signature that names another key is refused", async () => {
  const key = makeAuthenticator("https://ops.example.test");
  const assertion = key.get("challenge");
  assert.equal(await webAuthn.isSignedBy(key.credential, assertion, "challenge"), true);
  assert.equal(await webAuthn.isSignedBy(key.credential, { ...assertion, key: "another" }, "challenge"), false);
});
