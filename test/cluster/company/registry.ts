// Starts Debian's `docker-registry` as an OCI registry for charts: on loopback, with a private CA and a password.

import { randomUUID, sign } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Teardown } from "../../support/test-env.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { type Authority, issue, newAuthority, validAround } from "../certificates.ts";
import { startProcess, tailsOf } from "../component-process.ts";
import { freePorts } from "../ports.ts";
import { until } from "../until.ts";

const program = "/usr/bin/docker-registry";
const login = { user: "bot", password: "pull-the-charts-7" };
/** Of that password. The registry reads only bcrypt, which Node lacks. */
const bcrypt = "$2b$04$hilqRZCtSX4TP0rGt7ZllOP6OA/8NfoccOtnyr7soAAkW6mk.38m6";

export interface Registry {
  /** `oci://127.0.0.1:PORT/charts`. The certificate is also for `registry.test`. */
  readonly url: string;
  readonly caFile: string;
  readonly user: string;
  readonly password: string;
  /** For `helm push`, `helm pull` and `helm install`. */
  readonly helmFlags: readonly string[];
  /** An entry of `helm-repositories`. The bot needs `password` in REGISTRY_PASSWORD. */
  readonly entry: object;
}

/** `token`: the password buys a bearer token from another server, as at Docker Hub, GitHub and Harbor. */
export async function startRegistry(t: Teardown, auth: "htpasswd" | "token" = "htpasswd"): Promise<Registry> {
  if (!existsSync(program))
    throw new Error("This test needs Debian's docker-registry: apt-get install docker-registry");
  const directory = mkdtempSync(join(tmpdir(), "countersign-registry-"));
  const written = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const validity = validAround(new Date());
  const authority = newAuthority("registry-ca", validity);
  const names = { ips: ["127.0.0.1"], hosts: ["registry.test"] };
  const leaf = issue(authority, { commonName: "registry", use: "server", ...names }, validity);
  const tokens = auth === "token" ? await startTokenService(t, authority) : null;
  const caFile = written("ca.pem", `${authority.certificatePem}\n${tokens?.ca ?? ""}`);
  const [port] = await freePorts(1);
  const config = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: join(directory, "data") } },
    http: {
      addr: `127.0.0.1:${port}`,
      tls: { certificate: written("tls.pem", leaf.certificatePem), key: written("tls.key", leaf.keyPem) },
    },
    auth:
      tokens === null
        ? { htpasswd: { realm: "charts", path: written("htpasswd", `${login.user}:${bcrypt}\n`) } }
        : { token: { realm: `${tokens.url}/token`, service: "charts", issuer: "tokens", rootcertbundle: caFile } },
  };
  const args = ["serve", written("config.yaml", JSON.stringify(config))];
  const started = await startProcess({ name: "registry", program, args, logFile: written("log", ""), environment: {} });
  t.after(async () => {
    await started.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  await until({ what: "the registry", withinMs: 60_000, hopeless: started.ended }, async () =>
    readFileSync(started.logFile, "utf8").includes("listening on") ? true : undefined,
  ).catch(async (cause: unknown) => {
    throw new Error(await tailsOf([started]), { cause });
  });
  const url = `oci://127.0.0.1:${port}/charts`;
  const basic = { user: login.user, passwordEnv: "REGISTRY_PASSWORD" };
  return {
    ...login,
    url,
    caFile,
    helmFlags: [`--ca-file=${caFile}`, `--username=${login.user}`, `--password=${login.password}`],
    entry: { name: "registry", url, caFile, allowPrivateNetwork: true, auth: { basic } },
  };
}

/** Grants what is asked for, except below `charts/private`. Source: distribution, docs/spec/auth/jwt.md. */
async function startTokenService(t: Teardown, signer: Authority) {
  const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  const x5c = [signer.certificatePem.replaceAll(/-.*-|\s/g, "")];
  const service = await startTlsApi(({ headers, query }) => {
    if (headers.authorization !== `Basic ${btoa(`${login.user}:${login.password}`)}`) return { status: 401 };
    const access = query
      .getAll("scope")
      .map((scope) => scope.split(":"))
      .filter(([, name]) => !name?.startsWith("charts/private"))
      .map(([type, name, actions]) => ({ type, name, actions: actions?.split(",") }));
    const now = Math.floor(Date.now() / 1_000);
    const claims = {
      iss: "tokens",
      aud: query.get("service"),
      nbf: now - 60,
      exp: now + 600,
      jti: randomUUID(),
      access,
    };
    const signed = `${encoded({ alg: "ES256", typ: "JWT", x5c })}.${encoded(claims)}`;
    const signature = sign("sha256", Buffer.from(signed), { key: signer.key, dsaEncoding: "ieee-p1363" });
    return { status: 200, body: { token: `${signed}.${signature.toString("base64url")}` } };
  });
  t.after(() => service.stop());
  return service;
}
