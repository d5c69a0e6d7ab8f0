// Starts a real Keycloak on loopback for one test file, with a realm that the test describes.
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Agent, request } from "undici";
import { startProcess, tailsOf } from "../cluster/component-process.ts";
import { freePorts } from "../cluster/ports.ts";
import { until } from "../cluster/until.ts";
import { admin, environment, installKeycloak, javaArgs } from "./keycloak-install.ts";
import type { PlainBrowser, PlainPage } from "./plain-browser.ts";

export interface RealmClient {
  readonly clientId: string;
  readonly secret: string;
  /** With these, people sign in to it, and its tokens have the claim `groups`. */
  readonly redirectUris?: readonly string[];
  /** It gets tokens for itself: the grant `client_credentials`. */
  readonly clientCredentials?: boolean;
  /** Added to `aud` of its access tokens. */
  readonly audience?: string;
  readonly accessTokenSeconds?: number;
}

export interface Realm {
  /** User name → groups. The password is `passwordOf(name)`, the address `NAME@example.com`. */
  readonly users?: Readonly<Record<string, readonly string[]>>;
  readonly clients: readonly RealmClient[];
  /** Further fields of Keycloak's RealmRepresentation, such as `revokeRefreshToken`. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

export interface Keycloak {
  readonly issuer: string;
  readonly tokenUrl: string;
  readonly jwksUrl: string;
  /** Calls the admin API below the realm, as in `admin("GET", "/users")`. Throws unless it succeeds. */
  admin(method: "GET" | "POST" | "PUT" | "DELETE", path: string, body?: unknown): Promise<unknown>;
  userId(name: string): Promise<string>;
  removeFromGroup(name: string, group: string): Promise<void>;
}

const realmName = "acme";
const dispatcher = new Agent({ pipelining: 0 });

export const passwordOf = (name: string): string => `password-of-${name}`;

export async function startKeycloak(t: { after(work: () => Promise<void>): void }, realm: Realm): Promise<Keycloak> {
  const installed = await installKeycloak();
  const home = mkdtempSync(join(tmpdir(), "countersign-keycloak-"));
  cpSync(join(installed, "data", "h2"), join(home, "data", "h2"), { recursive: true });
  // It looks below its home for what it was built with.
  for (const name of ["lib", "conf", "providers", "themes"]) symlinkSync(join(installed, name), join(home, name));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const started = await startProcess({
    name: "keycloak",
    program: "java",
    logFile: join(home, "keycloak.log"),
    environment,
    directory: home,
    args: [
      ...javaArgs(installed, home),
      // `--cache=local` switches off the search for other nodes.
      ...["start", "--optimized", "--cache=local", `--hostname=${url}`],
      ...["--http-enabled=true", "--http-host=127.0.0.1", `--http-port=${port}`],
    ],
  });
  t.after(async () => {
    await started.stop();
    rmSync(home, { recursive: true, force: true });
  });
  const waiting = { what: "Keycloak answers", withinMs: 300_000, hopeless: () => started.ended() };
  await until(waiting, () => adminToken(url)).catch(async (cause: unknown) => {
    throw new Error(await tailsOf([started]), { cause });
  });
  await callAdmin(url, "POST", "", representation(realm));
  return keycloakAt(url);
}

function keycloakAt(url: string): Keycloak {
  const issuer = `${url}/realms/${realmName}`;
  const call: Keycloak["admin"] = (method, path, body) => callAdmin(url, method, `/${realmName}${path}`, body);
  const idOf = async (path: string): Promise<string> => {
    const [found] = (await call("GET", `${path}&exact=true`)) as readonly { readonly id: string }[];
    if (found === undefined) throw new Error(`Keycloak has nothing at ${path}`);
    return found.id;
  };
  const userId = (name: string): Promise<string> => idOf(`/users?username=${name}`);
  return {
    issuer,
    tokenUrl: `${issuer}/protocol/openid-connect/token`,
    jwksUrl: `${issuer}/protocol/openid-connect/certs`,
    admin: call,
    userId,
    removeFromGroup: async (name, group) => {
      await call("DELETE", `/users/${await userId(name)}/groups/${await idOf(`/groups?search=${group}`)}`);
    },
  };
}

/** Fills in Keycloak's form, on which the browser is. */
export function signInAtKeycloak(browser: PlainBrowser, page: PlainPage, name: string): Promise<PlainPage> {
  const form = /<form[^>]*id="kc-form-login"[^>]*>/.exec(page.html)?.[0];
  if (form === undefined) throw new Error(`${page.url.pathname} is not Keycloak's form:\n${page.html}`);
  const fields = `<input name="username" value="${name}"><input name="password" value="${passwordOf(name)}">`;
  return browser.press({ ...page, html: `${form}${fields}<button>Sign In</button></form>` }, "Sign In");
}

/** A new one for each call, since it lasts a minute. */
async function adminToken(url: string): Promise<string> {
  const answer = await request(`${url}/realms/master/protocol/openid-connect/token`, {
    method: "POST",
    headers: { "content-type": "application/x-www-form-urlencoded" },
    body: new URLSearchParams({ grant_type: "password", client_id: "admin-cli", ...admin }).toString(),
    dispatcher,
  });
  const text = await answer.body.text();
  if (answer.statusCode !== 200) throw new Error(`Keycloak answered ${answer.statusCode}: ${text}`);
  return (JSON.parse(text) as { readonly access_token: string }).access_token;
}

async function callAdmin(url: string, method: string, path: string, body: unknown): Promise<unknown> {
  const answer = await request(`${url}/admin/realms${path}`, {
    method,
    headers: { authorization: `Bearer ${await adminToken(url)}`, "content-type": "application/json" },
    body: body === undefined ? null : JSON.stringify(body),
    dispatcher,
  });
  const text = await answer.body.text();
  if (answer.statusCode >= 300) throw new Error(`${method} ${path}: Keycloak answered ${answer.statusCode}: ${text}`);
  return text === "" ? null : JSON.parse(text);
}

function representation({ users = {}, clients, settings }: Realm): object {
  return {
    realm: realmName,
    enabled: true,
    // The default takes much of a second for each password.
    passwordPolicy: "hashAlgorithm(pbkdf2-sha256) and hashIterations(1)",
    groups: [...new Set(Object.values(users).flat())].map((name) => ({ name })),
    users: Object.entries(users).map(([username, groups]) => ({
      username,
      groups,
      enabled: true,
      firstName: username,
      lastName: "Example",
      email: `${username}@example.com`,
      emailVerified: true,
      realmRoles: [`default-roles-${realmName}`],
      credentials: [{ type: "password", value: passwordOf(username) }],
    })),
    clients: clients.map(clientRepresentation),
    ...settings,
  };
}

function clientRepresentation(client: RealmClient): object {
  const { clientId, secret, redirectUris, audience, accessTokenSeconds } = client;
  const mapper = (name: string, config: Readonly<Record<string, string>>): object => ({
    name,
    protocol: "openid-connect",
    protocolMapper: `oidc-${name}-mapper`,
    config: { "access.token.claim": "true", ...config },
  });
  const groups = { "claim.name": "groups", "full.path": "false", "id.token.claim": "true" };
  return {
    clientId,
    secret,
    redirectUris: redirectUris ?? [],
    standardFlowEnabled: redirectUris !== undefined,
    serviceAccountsEnabled: client.clientCredentials === true,
    attributes: accessTokenSeconds === undefined ? {} : { "access.token.lifespan": String(accessTokenSeconds) },
    protocolMappers: [
      ...(redirectUris === undefined
        ? []
        : [mapper("group-membership", { ...groups, "userinfo.token.claim": "true" })]),
      ...(audience === undefined ? [] : [mapper("audience", { "included.custom.audience": audience })]),
    ],
  };
}
