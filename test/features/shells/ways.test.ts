// Tests shells where other parts meet them: the web page, a proxy, Slack's HTTP mode, and a changed policy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { test } from "node:test";
import tls from "node:tls";
import { checkStillNotClosed } from "../../../src/features/shells/closed.ts";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import { visit } from "../../scenarios/web/visit.ts";
import { openBrowser } from "../../support/browser.ts";
import { cartShell, startShellEnv, until } from "../../support/shell-terminal.ts";
import { takeSlackAway } from "../../support/slack-outage.ts";
import { ana, identitySecrets, withStore } from "../../support/test-env.ts";
import { storePasskey, webUrl, withWebPage } from "../../support/web.ts";

const lists = ["verbKinds", "groups", "clusters", "environments", "kinds", "names", "risks"];
const anyMatch = { ...Object.fromEntries(lists.map((key) => [key, []])), labels: {}, args: {} };
const publicName = "bot.example.test";

/** A proxy whose every tunnel leads to an ingress for the bot, with a certificate of a private authority. */
async function startProxyAndIngress(t, botPort) {
  const validity = validAround(new Date());
  const authority = newAuthority("shells", validity);
  const { certificatePem: cert, keyPem: key } = issue(
    authority,
    { commonName: publicName, use: "server", ips: [], hosts: [publicName] },
    validity,
  );
  const tunnels = [];

  const proxy = createServer().on("connect", (request, socket) => {
    tunnels.push(request.url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    const secure = new tls.TLSSocket(socket, { isServer: true, cert, key }).on("error", () => socket.destroy());
    secure.once("data", (head) => {
      const bot = connect(botPort, "127.0.0.1").on("error", () => socket.destroy());
      bot.write(`${head}`.replace(publicName, "localhost"));
      secure.pipe(bot).pipe(secure);
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");

  const usual = tls.getCACertificates();
  t.after(() => {
    tls.setDefaultCACertificates(usual);
    proxy.close();
  });
  const env = { COUNTERSIGN_URL: `https://${publicName}`, HTTPS_PROXY: `http://127.0.0.1:${proxy.address().port}` };
  return { env, tunnels, trust: () => tls.setDefaultCACertificates([authority.certificatePem]) };
}

test("a shell", async (t) => {
  let passkey = null;
  const seed = async ({ directory }) => {
    passkey = await withStore(directory, (store) => storePasskey(store, ana));
  };
  const env = await startShellEnv(t, { config: withWebPage, seed });
  const { testEnv, soon, start, complete, open } = env;
  const { slack } = testEnv;
  const port = Number(new URL(testEnv.baseUrl).port);
  const exit = async (shell) => {
    shell.input.write("exit\r");
    assert.equal(await shell.exitCode, 0);
  };
  await complete("grant me console on production:shop/ for 1h");

  await t.test("goes through the proxy of HTTPS_PROXY, and only to a certificate that is trusted", async (t) => {
    const { env, tunnels, trust } = await startProxyAndIngress(t, port);
    const untrusted = start(cartShell, env);
    assert.equal(await untrusted.exitCode, 125);
    assert.match(untrusted.said(), /did not answer \(UNABLE_TO_VERIFY/);

    trust();
    await exit(await open(start(cartShell, env)));
    assert.deepEqual(tunnels, [`${publicName}:443`, `${publicName}:443`]);
  });

  await t.test(
    "Guarantee (agents): on the web page a shell's code needs a passkey, and works while Slack is down",
    async () => {
      const page = await visit(openBrowser({ baseUrl: webUrl, port, providers: [] }), passkey);
      const bringBack = takeSlackAway(slack);
      const terminal = start();
      const asked = await page.type(`login shell ${await terminal.code()}`);
      assert.equal((await env.inStore((store) => store.shells.list({ states: ["waiting"], limit: 9 }))).length, 1);

      assert.match((await page.confirm(asked)).text, /You confirmed the recorded shell/);
      await soon(terminal.shows("/ $ "));
      const later = env.clock.now() + 20_000;
      await soon(until(() => env.clock.now() > later));
      await exit(terminal);
      bringBack();
    },
  );

  await t.test(
    "Guarantee (access): a namespace that was closed after the grant stays closed to its shells",
    async () => {
      const rule = { name: "closed", when: { verbs: "grant", namespaces: "shop" }, deny: "Not any more." };
      const line = `    - ${JSON.stringify(rule)}\n`;
      await testEnv.reconfigure((text) => text.replace("\n  rules:\n", `$&${line}`));

      const terminal = start();
      await terminal.says(/The rule closed closes .* Not any more/);
      assert.equal(await terminal.exitCode, 125);
      await testEnv.reconfigure((text) => text.replace(line, ""));
    },
  );

  await t.test("is cut when a rule closes its namespace, but not by a rule for certain hours", async (t) => {
    const shell = await open();
    const inForce = env.deps().policy();
    const denying = (more) => {
      const match = { ...anyMatch, verbs: ["exec"], namespaces: ["shop"], ...more };
      const added = { name: "new", match, replaces: null, effect: { kind: "deny", reason: "Closed." } };
      return { ...inForce, rules: [...inForce.rules, added] };
    };

    const always = { kind: "weekly", zone: "UTC", days: [1, 2, 3, 4, 5, 6, 7], fromMinute: 0, untilMinute: 1_440 };
    const policy = t.mock.method(env.deps(), "policy", () => denying({ hours: [always] }));
    const later = env.clock.now() + 3_000;
    await soon(until(() => env.clock.now() > later));
    assert.equal(shell.isOver(), false);

    policy.mock.mockImplementation(() => denying({}));
    assert.equal(await soon(shell.exitCode), 255);
    assert.match(shell.said(), /The shell was cut\. The rule new closes/);
  });

  await t.test(
    "Guarantee (access): an open shell is closed once its holder or the time ends an exception",
    async () => {
      const hour = { kind: "weekly", zone: "UTC", days: [1, 2, 3, 4, 5, 6, 7], fromMinute: 0, untilMinute: 60 };
      const match = { ...anyMatch, verbs: ["exec"], namespaces: ["shop"], risks: ["free-command"] };
      const exception = { ...match, groups: ["night"], hours: [hour] };
      const rules = [
        { name: "closed", match, replaces: null, effect: { kind: "deny", reason: "Closed." } },
        { name: "but", match: exception, replaces: "closed", effect: { kind: "allow" } },
      ];
      const policy = { ...env.deps().policy(), rules };
      const place = { cluster: "production", environment: "production", namespace: "shop", name: "cart-0" };
      const ref = { ...place, kind: { group: "", kind: "Pod" } };
      const pod = { ref, target: { container: "cart" }, places: [{ ...place, kind: "pod", labels: {} }] };
      const person = await env.deps().people.person(ana);
      const isClosed = (groups, now) =>
        checkStillNotClosed(
          { policy: () => policy, clock: { now: () => now } },
          { ...person, groups },
          pod,
          "console",
        ) !== null;

      assert.equal(isClosed(["night"], 3_599_999), false);
      assert.equal(isClosed([], 3_599_999), true);
      assert.equal(isClosed([], 3_599_999), true);
      assert.equal(isClosed(["night"], 3_600_000), true);
    },
  );

  await t.test(
    "Guarantee (access): denials for agents and of a place close it, and those of a request don't",
    async (t) => {
      const inForce = env.deps().policy();
      const policy = t.mock.method(env.deps(), "policy");
      const cel = (expression) => ({ if: { expression, zone: "UTC" } });
      const shop = { namespaces: ["shop"] };
      const cases = [
        [true, { agent: true, verbKinds: ["change"], environments: ["production"] }],
        [true, { agent: true, verbKinds: ["change"], ...cel('!(verb in ["rollback", "scale"])') }],
        [true, { verbs: ["exec"], ...cel('place.namespace == "shop"') }],
        [false, { agent: ["another-client"], verbKinds: ["change"] }],
        [false, { agent: true, verbs: ["grant"], ...shop }],
        [false, { verbs: ["exec"], ...cel("!has(args.name)") }],
        [false, { verbs: ["grant"], ...shop, for: { min: "2h" } }],
        [false, { verbs: ["grant"], ...shop, ...cel('args["for"] != "1h"') }],
        [false, { verbKinds: ["change"], ...shop, ...cel('reason == ""') }],
      ];

      for (const [isClosed, when] of cases) {
        const match = { ...anyMatch, verbs: [], namespaces: [], ...when };
        const added = { name: "new", match, replaces: null, effect: { kind: "deny", reason: "Closed." } };
        policy.mock.mockImplementation(() => ({ ...inForce, rules: [...inForce.rules, added] }));

        const terminal = start();
        await terminal.says(/The rule new closes|login shell/);
        assert.equal(/closes/.test(terminal.said()), isClosed, JSON.stringify(when));
        terminal.signals.emit("SIGINT");
        await terminal.exitCode;
      }
    },
  );

  await t.test("opens on the listener of Slack's HTTP mode, which stops with it open", async () => {
    await testEnv.stopBot();
    const { botToken, apiUrl, signingSecret } = slack;
    const secrets = { botToken, apiUrl, signingSecret, appToken: null, identity: identitySecrets };
    await testEnv.startBot({ ...env.botOptions, secrets, waitsForSlack: false });
    slack.setApp({ requestUrl: `${testEnv.baseUrl}/slack/events` });

    const shell = await open();
    await testEnv.stopBot();
    assert.equal(await shell.exitCode, 255);
  });
});
