// Tests the approval service on a whole bot: callers, statements, the CLI and its two worked examples.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, request as httpRequest } from "node:http";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { promisify } from "node:util";
import { compactVerify, createLocalJWKSet, decodeJwt, exportJWK, generateKeyPair, type JWK, SignJWT } from "jose";
import { parse } from "yaml";
import { extAuthz } from "../../deploy/approval-service/envoy/ext-authz.ts";
import { hashRecord } from "../../src/audit/chain.ts";
import { digestOf, digestOfText } from "../../src/core/json/digest.ts";
import type { People } from "../../src/core/ports/people.ts";
import { refuse } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openStore } from "../../src/store/open.ts";
import { runCli } from "../cli/capture.ts";
import { silent } from "../store/samples.ts";
import { callerAt, callerTokens, listening, migration, tokenOf } from "../support/caller.ts";
import { approve, cardOf, idOf, messageText, sendCommand, waitForCardText } from "../support/chat.ts";
import { nodeCommand } from "../support/from-sources.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, until, withFastTime } from "../support/scenario-steps.ts";
import { scriptedProvider } from "../support/scripted-provider.ts";
import { withPolicy } from "../support/shared-test-env.ts";
import {
  ana,
  ben,
  chloe,
  dev,
  finn,
  identitySecrets,
  slackViolationsOf,
  startTestEnv,
  writesOf,
} from "../support/test-env.ts";

const issuer = "https://countersign.acme.example";
const idp = "https://login.acme.example";
const known = "assurance: directory";
const policy = `policy:
  rules:
    - { name: all, when: { actions: [read, own], ${known} }, allow: true }
    - { name: stops, when: { verbs: [halt, unhalt, freeze, unfreeze], ${known} }, allow: true }
    - name: callers
      when: { actions: change, system: approval-service, args: { risk: [low, high] }, ${known} }
      approvals: { count: 1, from: [payments-leads, platform], expiresIn: 20m }
    - name: risky
      when: { verbs: statement, system: approval-service, args: { caller: gateway, action: "drop*", risk: high }, ${known} }
      approvals: { count: 2, from: [payments-leads, platform] }
      replaces: callers
    - { name: free, when: { verbs: statement, system: approval-service, args: { risk: medium }, ${known} }, allow: true }
`;

test("the approval service", async (t) => {
  const hook = { status: 200, got: [] as string[], redirected: 0 };
  const hookUrl = await listening(
    t,
    createServer(async (request, response) => {
      const body = await text(request);
      if (request.url === "/hook") hook.got.push(body);
      else hook.redirected += 1;
      response.writeHead(hook.status, { location: "/elsewhere" }).end();
    }),
  );
  const callback = `${hookUrl}/hook`;
  const github = await listening(
    t,
    createServer((_, response) => response.end("{}")),
  );
  const many = { requestsPerMinute: 600, clusters: "production" };
  const sections = {
    "approval-service": {
      issuer,
      callers: [
        { name: "gateway", tokenEnv: "TOKEN_GATEWAY", ...many, callbacks: [callback], allowPrivateNetwork: true },
        { name: "pipeline", tokenEnv: "TOKEN_PIPELINE", ...many },
        { name: "small", tokenEnv: "TOKEN_SMALL", requestsPerMinute: 5, maxOpen: 2 },
      ],
    },
    "github-actions": [
      { url: github, allowPrivateNetwork: true, repositories: ["acme/shop"], people: { Ana: ana, ben } },
    ],
    breakglass: {
      groups: "engineers",
      assurance: "directory",
      when: { system: "approval-service" },
      notifyChannels: "#payments",
      review: { group: "payments-leads", within: "24h" },
    },
    identity: {
      baseUrl: issuer,
      provider: { title: "Acme", issuer: idp, clientId: "countersign", clientSecretEnv: "IDP_SECRET" },
      slack: { clientId: "1234567890.1234567890123", clientSecretEnv: "SLACK_SECRET" },
    },
  };
  const more = Object.entries(sections).map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`);
  const testEnv = await startTestEnv(t, {
    config: (config) => withMapping(withPolicy(policy)(config)) + more.join(""),
  });
  const { slack, directory } = testEnv;
  const clock = new JumpClock();
  const gone = new Set<string>();
  const { botToken, appToken, apiUrl } = slack;
  const start = () =>
    testEnv.startBot({
      clock,
      pace: noRateLimit,
      secrets: { botToken, appToken, apiUrl, signingSecret: null, named: callerTokens, identity: identitySecrets },
      openProviders: async () => ({ company: scriptedProvider(idp, "Acme"), slack: scriptedProvider(apiUrl, "Slack") }),
      wrapDirectory: (people): People => ({
        ...people,
        person: async (id) => (gone.has(id) ? refuse("not-a-member", "They left.", "") : people.person(id)),
      }),
    });
  const store = await openStore({
    directory: join(directory, "data"),
    clock: systemClock,
    random: randomBytes,
    log: silent,
    seal: hashRecord,
  });
  const link = {
    issuer: idp,
    subject: "dev-1",
    claims: {},
    groups: [],
    linkedAt: clock.now(),
    seenAt: clock.now(),
    steppedUpAt: null,
  };
  const account = { enterpriseId: null, teamId: slack.team.id, userId: dev };
  await store.transact((tx) => tx.links.insert({ id: "l-1", account, link, endedAt: null, revision: 1 }));
  await store.close();
  let bot = await start();
  const url = () => `http://127.0.0.1:${bot.port}`;
  const gateway = callerAt(() => bot.port, "gateway");
  const pipeline = callerAt(() => bot.port, "pipeline");
  const keysAt = async (name: string) => (await (await fetch(`${url()}/approvals/${name}`)).json()) as { keys: JWK[] };
  const jwks = await keysAt("jwks.json");
  const file = (name: string, content: string): string => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const keys = ["--keys", file("jwks.json", JSON.stringify(jwks))];
  const allKeys = [...keys, "--keys", file("refusals.json", JSON.stringify(await keysAt("refusal-jwks.json")))];
  const votersOf = (jws: string) => (decodeJwt(jws).voters as { slack: string }[]).map((one) => one.slack);
  const waiting = (words: string) =>
    testEnv.card((card) => card.text.includes(words) && card.text.includes("waits to be"));
  const done = (words: RegExp) =>
    slack.waitForMessage((one) => words.test(one.text) && / is done/.test(one.text), 60_000);
  async function mayNotApprove(user: string, id: string, why: string): Promise<void> {
    await testEnv.press(user, await cardOf(testEnv, id), "open-approve");
    const said = () => JSON.stringify([slack.modalsOf(user), slack.ephemerals(user)]).includes(why) || undefined;
    await slack.waitUntil(said, why, 60_000);
    for (const _ of slack.modalsOf(user)) await slack.as(user).closeModal();
  }
  let first = { id: "", statement: "" };

  await t.test(
    "Guarantee (statements): A signed decision names the digests and the approvers, and the requester is never an approver",
    async () => {
      const asked = await gateway.ask(
        { title: "Roll back checkout", action: "drop-table", risk: "high", reason: "it is empty" },
        "first",
      );
      assert.deepEqual([asked.status, asked.state, asked.statement], [201, "pending", undefined]);
      const card = await cardOf(testEnv, asked.id);
      assert.match(card.text, /^Caller gateway asks: “Roll back checkout” waits/);
      assert.match(
        messageText(card),
        /gateway calls its risk high.*database: "orders"\nto: 42.*gateway vouches for who requested/s,
      );
      await mayNotApprove(ana, asked.id, "you requested it");
      await approve(testEnv, ben, card);
      assert.equal((await gateway.get(asked.id)).statement, undefined);
      const polled = gateway.decided(asked.id);
      await approve(testEnv, finn, card);
      first = await polled;
      const { payload, protectedHeader } = await compactVerify(first.statement, createLocalJWKSet(jwks));
      const { iat, exp, plan_digest, policy_digest, voters, sub, requester, ...claims } = JSON.parse(
        Buffer.from(payload).toString(),
      );
      const digest = digestOfText('{"database":"orders","to":42}');
      assert.deepEqual(claims, {
        iss: issuer,
        aud: "gateway",
        jti: asked.id,
        decision: "approved",
        idempotency_key: "first",
        action: "drop-table",
        title: "Roll back checkout",
        risk: "high",
        digest,
        parameters_digest: digest,
      });
      assert.deepEqual(
        [protectedHeader.typ, exp - iat, requester.slack, requester.id],
        ["countersign-approval+jwt", 600, ana, sub],
      );
      assert.deepEqual(votersOf(first.statement), [ben, finn]);
      assert.match(`${plan_digest} ${policy_digest}`, /^sha256:\w{64} sha256:\w{64}$/);
      const end = await waitForCardText(testEnv, card, /is approved and signed/);
      assert.match(end, /The bot does not see what gateway does/);
    },
  );

  await t.test("Guarantee (statements): A caller needs its own token, and sees only its own requests", async () => {
    const unsent = httpRequest(`${url()}/approvals`, {
      method: "POST",
      headers: { authorization: "Bearer wrong", "content-length": 100 },
    });
    const status = await new Promise((got) =>
      unsent.on("response", ({ statusCode }) => got(statusCode)).flushHeaders(),
    );
    unsent.destroy();
    assert.equal(status, 401, "answered while the body is still to come");
    const { id } = await gateway.ask();
    for (const answer of [await pipeline.get(id), await pipeline.withdraw(id), await gateway.get("r-0000000")])
      assert.deepEqual([answer.status, answer.refusal?.code], [404, "no-such-request"]);
    assert.equal((await gateway.get(id)).state, "pending");
    assert.equal((await gateway.send("GET", `/${id}?wait=31`)).status, 400);
    assert.equal((await withFastTime(clock, gateway.send("GET", `/${id}?wait=1`))).state, "pending");
    await gateway.withdraw(id);
  });

  await t.test(
    "Guarantee (statements): Nobody can create a caller's request from Slack, or get it signed through break-glass",
    async () => {
      assert.match(
        await sendCommand(testEnv, ana, "statement gateway migrate low"),
        /didn.t understand that|Unknown command/i,
      );
      const { id } = await gateway.ask();
      await cardOf(testEnv, id);
      assert.match(
        await sendCommand(testEnv, finn, `breakglass ${id} because it is urgent`),
        /break-glass can't sign one/,
      );
      assert.match(await sendCommand(testEnv, ana, `cancel ${id}`), /cancelled/i);
      assert.equal((await gateway.decided(id)).state, "withdrawn");
    },
  );

  await t.test(
    "Guarantee (statements): An idempotency key creates only one request, and reusing it with a different body is refused",
    async () => {
      const all = await Promise.all([1, 2, 3].map(() => gateway.ask({}, "same")));
      assert.deepEqual(all.map(({ status }) => status).sort(), [200, 200, 201]);
      assert.equal(new Set(all.map(({ id }) => id)).size, 1);
      assert.equal((await gateway.ask({ who: ben }, "same")).refusal?.code, "key-reused");
      const racing = await Promise.all([1, 2].map((to) => gateway.ask({ parameters: { to } }, "race")));
      assert.deepEqual(racing.map(({ status }) => status).sort(), [201, 409]);
      const others = await pipeline.ask({}, "same");
      assert.equal(others.status, 201);
      await pipeline.withdraw(others.id);
      for (const { id } of [...all, ...racing].filter(({ status }) => status === 201)) await gateway.withdraw(id);
    },
  );

  await t.test("what can't become a request is refused with its cause", async () => {
    const cases: readonly [object, number, RegExp][] = [
      [{ who: "ana@acme.example" }, 422, /can't tell who “ana@acme.example” is/],
      [{ who: "U0NOBODY1" }, 422, /not an active, full member/],
      [{ who: `${idp}#nobody` }, 422, /Nobody in Slack has signed in as/],
      [{ authors: ["github:stranger"] }, 422, /names nobody for “github:stranger”/],
      [{ callback: `${callback}/other` }, 400, /not among the addresses/],
      [{ parameters: { password: "hunter2-hunter2" } }, 422, /the value of parameters.password/],
      [{ parameters: { kubeconfig: `client-key-data: ${"A".repeat(50)}` } }, 422, /kubeconfig-key/],
      [{ parameters: { "pwd=": { "drop-all": true } } }, 422, /assigned secret in the path of a parameter/],
      [{ parameters: { eyJabcdefg: { "drop-all": true } } }, 422, /JWT in the path of a parameter/],
      [{ parameters: { text: "x".repeat(70_000) } }, 413, /larger than 65536 bytes/],
      [{ risk: "medium" }, 403, /always needs an approval/],
    ];
    for (const [body, status, says] of cases) {
      const answer = await gateway.ask(body);
      assert.equal(answer.status, status, JSON.stringify(answer));
      assert.match(answer.refusal?.message ?? "", says);
    }
  });

  await t.test("Guarantee (statements): Each caller has a limit on open requests and a rate limit", async () => {
    const small = callerAt(() => bot.port, "small");
    const all = await Promise.all([1, 2, 3, 4].map((n) => small.ask({}, `key-${n}`)));
    assert.deepEqual(all.map(({ status }) => status).sort(), [201, 201, 429, 429]);
    for (const { id } of all.filter(({ status }) => status === 201)) await small.withdraw(id);
    const again = await small.ask({}, `key-${all.findIndex(({ status }) => status === 429) + 1}`);
    assert.equal(again.status, 201, "a refusal does not use its key up");
    await small.withdraw(again.id);
    assert.match((await small.ask()).refusal?.message ?? "", /the limit of the caller small is 5 a minute/);
  });

  await t.test(
    "Guarantee (statements): A signed denial, expiry or withdrawal fails verification with the key for approvals",
    async () => {
      const [denied, withdrawn, expired] = [await gateway.ask(), await gateway.ask(), await gateway.ask()];
      await testEnv.vote(ben, await cardOf(testEnv, denied.id), "deny", "not today");
      const once = await gateway.withdraw(withdrawn.id);
      assert.deepEqual(await gateway.withdraw(withdrawn.id), once);
      await cardOf(testEnv, expired.id);
      await testEnv.idle();
      clock.jump(21 * 60_000);
      for (const [state, { id }] of Object.entries({ denied, withdrawn, expired })) {
        const { statement } = await gateway.decided(id);
        const { decision, voters, denied_by } = decodeJwt(statement);
        assert.deepEqual([decision, voters, (denied_by as []).length], [state, undefined, state === "denied" ? 1 : 0]);
        await assert.rejects(compactVerify(statement, jwks.keys[0] ?? {}), /signature verification failed/);
        const words = ["approval", "verify", file("no.jwt", statement), "--any-action"];
        assert.deepEqual(
          [(await runCli([...words, ...keys])).code, (await runCli([...words, ...allKeys])).code],
          [1, 3],
        );
      }
      assert.equal((await gateway.withdraw(first.id)).status, 409);
    },
  );

  await t.test(
    "Guarantee (statements): A halt or a freeze delays a signed approval, and the approval names only approvers whose votes still count",
    async () => {
      const { id } = await gateway.ask({ action: "drop-index", risk: "high" });
      const card = await cardOf(testEnv, id);
      await approve(testEnv, chloe, card);
      gone.add(chloe);
      await sendCommand(testEnv, ana, "halt because we look");
      await done(/^Halt/);
      for (const voter of [ben, finn]) await approve(testEnv, voter, card);
      await waitForCardText(testEnv, card, /on hold/);
      const halted = await gateway.get(id);
      assert.deepEqual([halted.state, halted.statement], ["pending", undefined]);
      assert.match(halted.says, /All changes are halted/);
      await sendCommand(testEnv, ana, "freeze production for 2h --name move because we move");
      await done(/^Freeze/);
      assert.equal((await gateway.ask()).refusal?.code, "frozen");
      await sendCommand(testEnv, ana, "unhalt because we have looked");
      await withFastTime(clock, until(testEnv, card, /we move/i));
      assert.equal((await gateway.get(id)).statement, undefined);
      await sendCommand(testEnv, ana, "unfreeze move because we have moved");
      assert.deepEqual(votersOf((await withFastTime(clock, gateway.decided(id))).statement), [ben, finn]);
      gone.clear();
    },
  );

  await t.test(
    "Guarantee (statements): A callback is retried with the same bytes after a restart, and never follows a redirect",
    async () => {
      hook.status = 307;
      const { id } = await gateway.ask({ callback, digest: digestOf("an image") });
      const card = await cardOf(testEnv, id);
      assert.match(messageText(card), /adds a digest of its own, which the bot can't check/);
      await approve(testEnv, ben, card);
      const { statement } = await gateway.decided(id);
      assert.equal(decodeJwt(statement).digest, digestOf("an image"));
      const sent = async (count: number) => {
        while (hook.got.length < count) await new Promise((next) => setTimeout(next, 10));
      };
      await sent(1);
      await testEnv.stopBot();
      const before = hook.got.length;
      hook.status = 204;
      bot = await start();
      await withFastTime(clock, sent(before + 1));
      assert.deepEqual([new Set(hook.got), hook.redirected], [new Set([statement]), 0]);
      assert.equal((await gateway.get(first.id)).statement, first.statement);
      assert.deepEqual(await keysAt("jwks.json"), jwks);
    },
  );

  await t.test("`approval ask` exits with 3 at a denial, and withdraws when it is stopped", async () => {
    const env = { COUNTERSIGN_CALLER_TOKEN: tokenOf("pipeline") };
    const words = ["approval", "ask", "--url", url(), "--action", "migrate", "--who", ana, "--risk", "low", "--title"];
    const denied = runCli([...words, "Please not"], env);
    await testEnv.vote(ben, await waiting("Please not"), "deny", "not today");
    assert.deepEqual([(await denied).code, (await denied).out], [3, ""]);
    assert.match((await denied).err, /Not approved. r-\w+: denied by ben/i);
    const stopped = runCli([...words, "Stopped"], env);
    const card = await waiting("Stopped");
    process.listeners("SIGTERM").at(-1)?.("SIGTERM");
    assert.equal((await stopped).code, 3);
    assert.equal((await pipeline.get(idOf(card))).state, "withdrawn");
    const stranger = await runCli([...words, "Who?"], { COUNTERSIGN_CALLER_TOKEN: "wrong" });
    assert.deepEqual([stranger.code, /token is missing or wrong/.test(stranger.err)], [1, true]);
  });

  await t.test("the GitHub Actions example migrates after an approval by somebody who did not trigger it", async () => {
    const cwd = join(directory, "checkout");
    mkdirSync(join(cwd, ".github"), { recursive: true });
    cpSync("deploy/approval-service/github/approve.sh", join(cwd, ".github/approve.sh"));
    writeFileSync(join(cwd, ".github/countersign-jwks.json"), JSON.stringify(jwks));
    const program = (name: string, line: string) =>
      writeFileSync(join(cwd, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
    program("countersign", `exec ${nodeCommand} "${resolve("src/cli.ts")}" "$@"`);
    program("node", `exec "${process.execPath}" "$@"`);
    program("migrate.sh", 'echo "$1" > migrated');
    const env = {
      PATH: `${cwd}:${process.env.PATH}`,
      TO: "43",
      GITHUB_SHA: "a".repeat(40),
      GITHUB_JOB: "migrate",

      COUNTERSIGN_URL: url(),
      COUNTERSIGN_CALLER_TOKEN: tokenOf("pipeline"),
      GITHUB_SERVER_URL: "https://github.com",

      GITHUB_ACTOR: "ben",
      GITHUB_TRIGGERING_ACTOR: "ANA",
      GITHUB_REPOSITORY: "acme/shop",
      GITHUB_RUN_ID: "7",
      GITHUB_RUN_ATTEMPT: "2",
    };
    const workflow = parse(readFileSync("deploy/approval-service/github/migrate.yml", "utf8"));
    const job = (async () => {
      for (const { run } of workflow.jobs.migrate.steps)
        if (run) await promisify(execFile)("bash", ["-ec", run], { cwd, env });
    })();
    const card = await Promise.race([
      waiting("pipeline asks: “Migrate orders-db”"),
      job.then(() => assert.fail("it did not wait")),
    ]);
    assert.match(messageText(card), /to: "43"/);
    await mayNotApprove(ben, idOf(card), "you wrote");
    await approve(testEnv, finn, card);
    await job;
    assert.equal(readFileSync(join(cwd, "migrated"), "utf8"), "43\n");
  });

  await t.test("the Envoy example lets one tool call pass for one statement", async () => {
    const { privateKey, publicKey } = await generateKeyPair("EdDSA");
    const published = JSON.stringify({ keys: [await exportJWK(publicKey)] });
    const service = extAuthz({
      COUNTERSIGN_URL: url(),
      COUNTERSIGN_ISSUER: issuer,
      COUNTERSIGN_CALLER: "gateway",
      COUNTERSIGN_CALLER_TOKEN: tokenOf("gateway"),
      OIDC_ISSUER: idp,
      OIDC_AUDIENCE: "mcp",
      OPEN_TOOLS: "github__get_issue",
      OIDC_JWKS_URL: await listening(
        t,
        createServer((_, response) => response.end(published)),
      ),
    });
    const address = await listening(t, service);
    const token = await new SignJWT({ iss: idp, aud: "mcp", sub: "dev-1" })
      .setProtectedHeader({ alg: "EdDSA" })
      .setExpirationTime("1h")
      .sign(privateKey);
    const check = async (body: string, bearer = token) => {
      const response = await fetch(`${address}/mcp`, {
        method: "POST",
        body,
        headers: { authorization: `Bearer ${bearer}` },
      });
      return `${response.status} ${await response.text()}`.trim();
    };
    const call = (name: string, number: number) =>
      JSON.stringify({
        jsonrpc: "2.0",
        id: Math.random(),
        method: "tools/call",
        params: { name, arguments: { number } },
      });
    const merge = (number = 7) => check(call("github__merge", number));
    assert.equal(await check('{"jsonrpc":"2.0","id":1,"method":"tools/list"}'), "200");
    assert.equal(await check(call("github__get_issue", 1)), "200");
    assert.match(await check(call("github__merge", 7), "wrong"), /^401/);
    for (const body of [
      "",
      `[${call("github__merge", 7)}]`,
      '{"method":"tools/call","method":"ping"}',
      '{"Method":"tools/call"}',
    ])
      assert.match(await check(body), /^400/);
    const [, id = ""] = /^403 People must approve.* (r-\w+)/.exec(await merge()) ?? [];
    assert.match(await merge(), new RegExp(id));
    await approve(testEnv, ben, await cardOf(testEnv, id));
    assert.equal(decodeJwt((await gateway.decided(id)).statement).sub, `oidc:${idp}#dev-1`);
    assert.match(await merge(8), /^403 People must approve/);
    assert.deepEqual(
      (await Promise.all([merge(), merge(), merge()])).filter((one) => one === "200"),
      ["200"],
    );
    assert.match(await merge(), /^403 People must approve/);
  });

  await t.test(
    "Guarantee (statements): Each signed decision has one audit log entry, and can be verified without the bot",
    async () => {
      await testEnv.stopBot();
      const records = await testEnv.records();
      const own = records.filter(({ request }) => request === first.id);
      const story = [
        "request.created",
        "vote.cast",
        "vote.cast",
        "request.approved",
        "write.intended",
        "statement.issued",
        "write.done",
      ];
      assert.deepEqual(
        own.map(({ code }) => code).filter((code) => story.includes(code)),
        story,
      );
      const issued = own.find(({ code }) => code === "statement.issued");
      assert.deepEqual(
        [issued?.details.statement, issued?.digest],
        [digestOfText(first.statement), decodeJwt(first.statement).plan_digest],
      );
      assert.ok(records.some(({ details }) => details.refusal === "contains-credential"));
      assert.doesNotMatch(JSON.stringify([records, testEnv.faults]), /hunter2|the-token-of/);
      const parameters = file("parameters.json", JSON.stringify(migration.parameters, null, 2));
      const words = ["approval", "verify", file("yes.jwt", `${first.statement}\r\n`), ...keys, "--caller", "gateway"];
      assert.equal((await runCli([...words, "--action", "drop-table", "--parameters", parameters])).code, 0);
      assert.equal((await runCli([...words, "--action", "migrate", "--parameters", parameters])).code, 1);
      assert.deepEqual([writesOf(testEnv.cluster), slackViolationsOf(slack), errorsOf(testEnv)], [[], [], []]);
    },
  );
});
