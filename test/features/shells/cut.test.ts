// Tests that an open shell ends in time, for each reason, and that nothing passes afterwards.
import assert from "node:assert/strict";
import { test } from "node:test";
import { breakStore, fixStore } from "../../support/failing-store.ts";
import { startFaultProxy } from "../../support/fault-proxy.ts";
import { cartShell, startShellEnv, until } from "../../support/shell-terminal.ts";
import { ana, chloe, dev, withStore } from "../../support/test-env.ts";

test("an open shell", async (t) => {
  const env = await startShellEnv(t);
  const { testEnv, clock, say, inStore, soon, start, complete, open, ended } = env;
  const { cluster, slack } = testEnv;
  t.after(fixStore);
  const grantFor = (length, user = ana) => complete(`grant me console on production:shop/ for ${length}`, user);

  /** The time is the bot's own, which passes only while the process is idle. */
  const assertCut = async (shell, says, since = clock.now()) => {
    const tookMs = await clock.slowDuring(async () => {
      await soon(until(() => cluster.execs.openStreams === 0));
      return clock.now() - since;
    });
    assert.ok(tookMs <= 10_000, `it took ${tookMs} ms`);

    shell.output.uncork();
    assert.equal(await shell.exitCode, 255);
    assert.match(shell.said(), says);
    assert.equal(shell.input.isRaw, false);
  };

  await t.test(
    "Guarantee (access): a shell is cut when its grant expires, after a warning, and an extension moves that",
    async () => {
      const grant = await grantFor("1m");
      const shell = await open();
      await soon(shell.says(/This shell is cut in \d+ seconds/));
      const endOf = async () => (await inStore((store) => store.grants.get(grant))).endsAt;
      const first = await endOf();

      await complete(`extend ${grant} for 1m`);
      await soon(shell.says(/Your access \S+ now ends at/));
      const second = await endOf();
      await soon(until(() => clock.now() > first + 11_000));
      assert.equal(shell.isOver(), false);

      await assertCut(shell, /The shell was cut\. Your access \S+ has expired/, second);
      assert.equal((await ended(shell.id)).cause, "grant-ended");
      assert.ok((await ended(shell.id)).at >= second);
    },
  );

  await t.test(
    "Guarantee (access): a shell is cut when its grant is revoked, also if its terminal reads nothing",
    async () => {
      const grant = await grantFor("1h");
      const shell = await open();
      shell.output.cork();
      void shell.process.print(Buffer.alloc(30_000_000, "a"));
      await until(() => shell.output.writableNeedDrain);

      await say(`revoke ${grant} because it is over`);
      await soon(until(() => cluster.execs.openStreams === 0));
      shell.input.write("reboot\r");
      assert.equal((await ended(shell.id)).cause, "grant-ended");
      await assertCut(shell, /The shell was cut\. .*your access/i);
      assert.equal(shell.process.typed, "");
    },
  );

  await grantFor("1h");

  for (const setting of ["halted", "agents-halted"])
    await t.test(
      `Guarantee (access): a shell is cut when another replica stores ${setting}, and no new one opens`,
      async () => {
        const put = (value) => inStore((store) => store.transact((tx) => tx.settings.set(setting, value)));
        const shell = await open();
        await put({ by: "Eve", reason: "a breach", at: clock.now(), of: setting === "halted" ? "all" : "agents" });
        await assertCut(shell, /The shell was cut\. .* halted since .* by Eve/);
        assert.equal((await ended(shell.id)).cause, "halted");

        const next = start();
        assert.equal(await next.exitCode, 125);
        assert.match(next.said(), /halted/);
        await put(null);
      },
    );

  const faults = {
    hangs: () => new Promise(() => undefined),
    fails: () => Promise.reject(new Error("the database is gone")),
  };
  for (const [name, fault] of Object.entries(faults))
    await t.test(`Guarantee (access): a shell is cut while the store ${name}`, async (t) => {
      const shell = await open();
      t.mock.method(env.deps().store.grants, "get", fault);
      await assertCut(shell, /The shell was cut\. .*database does not answer/);
    });

  await t.test("Guarantee (audit): a shell is cut once all changes are refused", async (t) => {
    const shell = await open();
    const broken = { kind: "refusal", code: "internal", message: "The audit log is broken.", hint: "" };
    t.mock.method(env.deps(), "checkChangesAllowed", () => broken);
    await assertCut(shell, /The shell was cut\. The audit log is broken/);
  });

  await t.test("is cut once another replica has taken it for dead", async () => {
    const shell = await open();
    // Otherwise the write of its prompt can notice the loss before the lease's renewal does.
    await clock.wait(2_000);
    await testEnv.idle();

    await inStore((store) =>
      store.transact(async (tx) => tx.shells.put({ ...(await tx.shells.get(shell.id)), leaseUntil: 0 })),
    );
    await assertCut(shell, /could not keep the shell/);
  });

  await t.test("Guarantee (audit): a shell whose output can't be recorded is cut", async () => {
    const shell = await open();
    breakStore("full", "recording_chunks");
    shell.input.write("a");
    await assertCut(shell, /could not be recorded/);
    fixStore();
    assert.equal((await ended(shell.id)).cause, "not-recorded");
  });

  await t.test("is cut when its holder signs out, or is deactivated", async () => {
    await grantFor("1h", chloe);
    const signedOut = await open(start(cartShell, {}, chloe), chloe);
    await say("logout", chloe);
    await assertCut(signedOut, /no longer linked|has ended/);

    await grantFor("1h", dev);
    const deactivated = await open(start(cartShell, {}, dev), dev);
    slack.setUser(dev, { deleted: true });
    await assertCut(deactivated, /deactivated/);
  });

  await t.test("ends at both sides when the network goes silent", async (t) => {
    const proxy = await startFaultProxy({ port: Number(new URL(testEnv.baseUrl).port) });
    t.after(() => proxy.stop());
    const shell = await open(start(cartShell, { COUNTERSIGN_URL: `http://127.0.0.1:${proxy.port}` }));
    for (const direction of ["up", "down"]) proxy.set(direction, { kind: "black-hole" });

    assert.equal((await ended(shell.id)).cause, "disconnected");
    await assertCut(shell, /The connection to the bot was lost/);
  });

  await t.test("is counted, and ends with the bot", async () => {
    await testEnv.stopBot();
    const { operationsPort } = await testEnv.startBot(env.botOptions);
    const shell = await open();
    assert.match(
      await (await fetch(`http://127.0.0.1:${operationsPort}/metrics`)).text(),
      /^countersign_shells_open 1$/m,
    );

    await testEnv.stopBot();
    await assertCut(shell, /The shell was cut\. The bot is stopping/);
    const { end } = await withStore(testEnv.directory, (store) => store.shells.get(shell.id));
    assert.equal(end.cause, "bot-stopped");
  });
});
