// Serves the fake GitHub with App authentication: a valid JWT gets a token, which alone opens the repository.
import { generateKeyPairSync, verify } from "node:crypto";
import { fakeGithubActions, sampleAppId } from "../../../demo/fakes/github-actions/fake.ts";
import type { Teardown } from "../../support/test-env.ts";
import { startTlsApi } from "../../support/tls-api.ts";

const keys = generateKeyPairSync("rsa", { modulusLength: 2048 });
export const appKey = String(keys.privateKey.export({ type: "pkcs1", format: "pem" }));
export const app = { id: sampleAppId, installation: 7, privateKeyEnv: "APP_KEY" };

function isJwt(jwt: string, now: number): boolean {
  const [head = "", claims = "", signature = ""] = jwt.split(".");
  if (!verify("sha256", Buffer.from(`${head}.${claims}`), keys.publicKey, Buffer.from(signature, "base64url")))
    return false;
  const { iat, exp, iss } = JSON.parse(Buffer.from(claims, "base64url").toString());
  return Number(iss) === app.id && iat <= now && exp > now && exp <= now + 600;
}

export async function startGithub(t: Teardown, now = Date.now) {
  const { answer, ...held } = fakeGithubActions();
  const tokens = new Map<string, number>();
  const state = { isDown: false, beforePost: () => {} };
  const api = await startTlsApi((call) => {
    const given = call.headers.authorization?.replace("Bearer ", "") ?? "";
    if (state.isDown) return { status: 503 };
    if (call.path.startsWith("/logs/")) return answer(call);
    if (call.path === `/app/installations/${app.installation}/access_tokens` && isJwt(given, now() / 1_000)) {
      const token = `installed-${api.calls.length}-t0ken`;
      tokens.set(token, now() + 3_600_000);
      return { status: 201, body: { token } };
    }
    if ((tokens.get(given) ?? 0) <= now()) return { status: 401, body: { message: "Bad credentials" } };
    if (call.method === "POST") state.beforePost();
    return answer(call);
  });
  t.after(() => api.stop());
  const posts = (end: string) =>
    api.calls.filter(({ method, path }) => method === "POST" && path.endsWith(end)).map(({ body }) => body);
  return { ...held, ...api, tokens, state, posts };
}
