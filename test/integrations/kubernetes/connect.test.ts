// Tests which kubeconfigs are accepted and which are refused.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { inspect } from "node:util";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { type Connection, connect } from "../../../src/integrations/kubernetes/connect.ts";
import { kubeconfig } from "../../support/scripted-cluster.ts";
import { startTlsApi } from "../../support/tls-api.ts";
import { useVariables } from "../../support/variables.ts";

let directory: string;
before(async () => {
  directory = await mkdtemp(join(tmpdir(), "kubeconfig-"));
});
after(async () => await rm(directory, { recursive: true }));

async function connected(server: string, user: JsonObject, context = "staging"): Promise<Connection> {
  const file = join(directory, "config");
  await writeFile(file, kubeconfig(server, user));
  return await connect({ kind: "kubeconfig", file, context }, systemClock);
}

test("an auth provider that may run a program is refused", async () => {
  for (const name of ["gcp", "azure", "exec"]) {
    const provider = { name, config: { "cmd-path": "/bin/true", tokenFile: "/dev/null" } };
    await assert.rejects(connected("https://c.example", { "auth-provider": provider }), /may run a program/);
  }
  const hidden = { name: "tokenFile", config: { tokenFile: "/dev/null", exec: { command: "true" } } };
  await assert.rejects(connected("https://c.example", { "auth-provider": hidden }), /may run a program/);
});

test("Guarantee (secrets): The error for an invalid kubeconfig names the file and the line, and shows none of its content", async () => {
  const file = join(directory, "broken");
  for (const slip of ["     token: plum-7Kq2\n    extra: a", "    token: !plum-7Kq2 a", "    token: *plum-7Kq2"]) {
    await writeFile(file, `users:\n- name: bot\n  user:\n${slip}\n`);
    await assert.rejects(connect({ kind: "kubeconfig", file, context: null }, systemClock), (error: Error) => {
      assert.ok(error.message.startsWith(`the kubeconfig ${file} is not valid YAML at line `), error.message);
      assert.doesNotMatch(inspect(error), /plum/);
      return true;
    });
  }
});

test("every file of KUBECONFIG is read as the first is, and a fault names its file", async (t) => {
  const [first, second] = [join(directory, "first"), join(directory, "second")];
  useVariables(t, { KUBECONFIG: [first, join(directory, "missing"), second].join(":") });
  const access = { kind: "kubeconfig", file: null, context: "staging" } as const;
  await writeFile(first, "");
  await writeFile(join(directory, "beside"), "from-file");
  await writeFile(second, kubeconfig("https://c.example", { tokenFile: "beside" }));
  const one = await connect(access, systemClock);
  t.after(() => one.close());
  assert.deepEqual((await one.authorize()).headers, { authorization: "Bearer from-file" });
  for (const text of ["users:\n- token: plum\n   a: b", "plum", "users: [{ user: { token: plum } }]"]) {
    await writeFile(second, text);
    await assert.rejects(
      connect(access, systemClock),
      (error) => inspect(error).includes(second) && !/plum/.test(inspect(error)),
    );
  }
});

test("plain HTTP is spoken to this very machine only", async () => {
  await assert.rejects(connected("http://c.example:8080", {}), /not https/);
  const local = await connected("http://127.0.0.1:1/prefix/", {});
  assert.deepEqual([local.origin, local.prefix], ["http://127.0.0.1:1", "/prefix"]);
  await local.close();
});

test("tokens and passwords become headers, from files too", async () => {
  const token = await connected("https://c.example", { token: "t" });
  assert.deepEqual((await token.authorize()).headers, { authorization: "Bearer t" });
  await token.close();
  const file = join(directory, "token");
  await writeFile(file, "from-file");
  const fromFile = await connected("https://c.example", {
    "auth-provider": { name: "tokenFile", config: { tokenFile: file } },
  });
  assert.deepEqual((await fromFile.authorize()).headers, { authorization: "Bearer from-file" });
  await fromFile.close();
  await writeFile(file, "rotated\n");
  const asKubectl = await connected("https://c.example", { token: "old", tokenFile: "token" });
  assert.deepEqual((await asKubectl.authorize()).headers, { authorization: "Bearer rotated" });
  await asKubectl.close();
  const basic = await connected("https://c.example", { username: "u", password: "p" });
  assert.deepEqual((await basic.authorize()).headers, { authorization: "Basic dTpw" });
  await basic.close();
});

test("a context that the kubeconfig does not have is named", async () => {
  await assert.rejects(connected("https://c.example", {}, "prod"), /no context prod/);
});

test("a cluster's authority counts for a context without a user, too", async (t) => {
  const api = await startTlsApi(() => ({ status: 200, body: {} }));
  t.after(() => api.stop());
  const file = join(directory, "without-user");
  const cluster = { server: api.url, "certificate-authority-data": Buffer.from(api.ca).toString("base64") };
  const contexts = [{ name: "staging", context: { cluster: "c" } }];
  await writeFile(file, JSON.stringify({ "current-context": "staging", clusters: [{ name: "c", cluster }], contexts }));
  const one = await connect({ kind: "kubeconfig", file, context: null }, systemClock);
  t.after(() => one.close());
  const answer = await (await one.authorize()).dispatcher().request({ origin: one.origin, path: "/", method: "GET" });
  assert.equal(answer.statusCode, 200);
  await answer.body.dump();
});

test("a client elsewhere gets the public address, or the way that the kubeconfig has without the proxy's password", async () => {
  const cluster = {
    server: "https://10.96.0.1",
    "tls-server-name": "api.internal",
    "proxy-url": "http://bot:p@ss@proxy:3128",
  };
  const contexts = [{ name: "staging", context: { cluster: "c" } }];
  const file = join(directory, "ways");
  await writeFile(file, JSON.stringify({ "current-context": "staging", clusters: [{ name: "c", cluster }], contexts }));
  const access = { kind: "kubeconfig", file, context: null } as const;
  const own = await connect(access, systemClock);
  assert.deepEqual(own.endpoint, {
    server: "https://10.96.0.1",
    certificateAuthority: null,
    tlsServerName: "api.internal",
    proxyUrl: "http://proxy:3128",
  });
  await own.close();
  const authority = join(directory, "ca.pem");
  await writeFile(authority, "PEM");
  const publicServer = { url: "https://api.example.com:6443", certificateAuthority: authority };
  const open = await connect(access, systemClock, publicServer);
  assert.deepEqual(open.endpoint, { server: "https://api.example.com:6443", certificateAuthority: "PEM" });
  await open.close();
});
