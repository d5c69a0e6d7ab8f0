// Verifies the signature of a request from Slack. Source: docs.slack.dev/authentication/verifying-requests-from-slack.
import { createHmac, createSecretKey, timingSafeEqual } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";

/** Does not check the timestamp's age. With an empty secret nothing is signed. */
export function signatureCheck(secret: string): (headers: IncomingHttpHeaders, body: Buffer) => boolean {
  if (secret === "") return () => false;
  const key = createSecretKey(secret, "utf8");
  return ({ "x-slack-request-timestamp": timestamp, "x-slack-signature": signature }, body) => {
    if (typeof timestamp !== "string" || typeof signature !== "string" || !/^v0=[0-9a-f]{64}$/.test(signature))
      return false;
    const expected = createHmac("sha256", key).update(`v0:${timestamp}:`).update(body).digest();
    return timingSafeEqual(expected, Buffer.from(signature.slice("v0=".length), "hex"));
  };
}
