// Browser test of the demo's sign-in: users link their identity, one approves with a key, and a grant expires.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Browser, BrowserContext, Locator } from "playwright-core";
import { signInGreeting } from "../../demo/greeting.ts";
import { statusOver } from "../support/https-status.ts";
import { approve, cardOf, openCard } from "./approving.ts";
import { openChromium } from "./chromium.ts";
import { type DemoProcess, startInstalledDemo } from "./demo-process.ts";
import { press, signIn, throughBoth } from "./signing-in.ts";
import { SlackPage } from "./slack-page.ts";

const clocks = new URL("ten-minutes-later.ts", import.meta.url).href;
const pictures = process.env.PICTURES ?? mkdtempSync(join(tmpdir(), "countersign-sign-in-pictures-"));

let directory: string;
let browser: Browser;
let demo: DemoProcess;
before(async () => {
  directory = mkdtempSync(join(tmpdir(), "countersign-sign-in-"));
  browser = await openChromium();
  demo = await startInstalledDemo(directory, ["--import", clocks]);
});
after(async () => {
  await browser?.close();
  await demo?.stop();
  rmSync(directory, { recursive: true, force: true });
  if (process.env.PICTURES === undefined) rmSync(pictures, { recursive: true, force: true });
});

const lacks = 'User "acme:ana@acme-robotics.example" cannot list resource "pods"';

/** What demo/README.md and the page's greeting tell a newcomer to type; word for word what is typed here. */
const typed = {
  login: "/ops login",
  remove: "/ops delete configmap/checkout-settings -n shop because nothing reads it",
  grant: "/ops grant me read-logs on data for 10m --as token because the nightly load fails",
  temp: "/ops temporary",
  minute: "/ops grant me read-logs on data for 1m because the nightly load fails",
} as const;

test("the demo's page of docs tells a newcomer to type exactly what is played here", () => {
  const page = readFileSync(new URL("../../demo/README.md", import.meta.url), "utf8");
  for (const text of Object.values(typed)) assert.ok(page.includes(`\`${text}\``), text);
  const greeted = signInGreeting.map(({ text }) => text);
  for (const text of [typed.login, typed.remove, typed.grant, typed.temp]) assert.ok(greeted.includes(text), text);
});

let slackPage: SlackPage;
let context: BrowserContext;
/** Of the ten-minute grant. */
let granted: { readonly id: string; readonly token: string; readonly server: string; readonly ca: string };

test("two people sign in, and whoever has not is told what it takes", async () => {
  context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  slackPage = new SlackPage(await context.newPage(), { folder: pictures, prefix: "sign-in" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.step("the page greets with the sign-in too", async () => {
    await slackPage.page.getByTestId("step-9").waitFor();
  });
  await slackPage.closeGreeting();
  await slackPage.step("who has not signed in reads the shop, and is told what grants take", async () => {
    await slackPage.openChannel("general");
    await slackPage.type("/ops status checkout");
    await slackPage.message("production:shop/checkout").waitFor();
    await slackPage.type(typed.grant);
    await slackPage.message("You are not signed in", "login").waitFor();
  });
  await signIn(slackPage, "Ana");
  await slackPage.step("whoami says which human she is", async () => {
    await slackPage.type("/ops whoami");
    await slackPage.message("acme-1001", "your sign-in (linked)").waitFor();
  });
  await slackPage.step("the cluster says what she lacks, by her own name", async () => {
    await slackPage.type("/ops get pods -n data");
    await slackPage.message(lacks).waitFor();
  });
  await slackPage.be("finn");
  await slackPage.openChannel("general");
  await signIn(slackPage, "Finn");
});

test("ten minutes of what she lacks: countersigned by two, and the kubeconfig comes once, on a page of hers", async () => {
  await slackPage.be("ana");
  await slackPage.openChannel("general");
  const id = await slackPage.step("she asks for it for ten minutes", async () => {
    await slackPage.type(typed.grant);
    const answer = slackPage.message("Grant ana read-logs in data", "for 10m", "Its card is in");
    await answer.waitFor();
    return requestIn(answer);
  });
  await countersigned(slackPage, id, ["ben", "finn"]);
  const tab = await slackPage.step(
    "a direct message brings the button, and the button a link for her alone",
    async () => {
      await slackPage.be("ana");
      await slackPage.openDirect();
      const told = slackPage.message(id, "You have read-logs in data");
      await told.getByRole("button", { name: "Get your kubeconfig" }).click();
      const link = slackPage
        .message(`The page shows the kubeconfig once`)
        .getByRole("link", { name: "Sign in and get" });
      await link.waitFor();
      const opened = context.waitForEvent("page");
      await link.click();
      return opened;
    },
  );
  const pages = new SlackPage(tab, { folder: pictures, prefix: "kubeconfig" });
  await throughBoth(pages, "Ana");
  await press(pages, "the page says what it is and until when", "Show my kubeconfig");
  await pages.step("the kubeconfig is shown", () => tab.locator("pre").waitFor());
  const kubeconfig = JSON.parse((await tab.locator("pre").textContent()) ?? "{}");
  const until = /expires at (\d{4}-\d\d-\d\d) (\d\d:\d\d) UTC/.exec((await tab.locator("body").textContent()) ?? "");
  assert.ok(until, "the page says when it ends");
  await tab.close();
  const { token } = kubeconfig.users[0].user;
  const { server, "certificate-authority-data": authority } = kubeconfig.clusters[0].cluster;
  granted = { id, token, server, ca: atob(authority) };
  const leftMs = Date.parse(`${until[1]}T${until[2]}Z`) - Date.now();
  assert.ok(Math.abs(leftMs - 600_000) < 120_000, `it ends at ${until[0]}`);
  assert.equal(await podsBy(granted), 200, "the kubeconfig's token works");
  await slackPage.step("temp says when it ends, and so does the home", async () => {
    await slackPage.openChannel("general");
    await slackPage.type(typed.temp);
    await slackPage.message(id, "read-logs in data").waitFor();
    await slackPage.openHome();
    const home = slackPage.page.getByTestId("home");
    await home.getByText("My access").waitFor();
    await home.getByText("read-logs in data").first().waitFor();
  });
});

test("a delete is approved with a key: the match code stands in Slack and in the browser, and then it runs", async () => {
  await slackPage.openChannel("general");
  const id = await slackPage.step("ana asks to delete", async () => {
    await slackPage.type(typed.remove);
    const answer = slackPage.message("Delete", "checkout-settings", "Its card is in");
    await answer.waitFor();
    return requestIn(answer);
  });
  await slackPage.step("finn's home shows what waits for him", async () => {
    await slackPage.be("finn");
    await slackPage.openHome();
    await slackPage.page.getByTestId("home").getByText(id).first().waitFor();
  });
  const shown = await slackPage.step(
    "his approval opens a sign-in with a match code, and approves nothing yet",
    async () => {
      await slackPage.openChannel("platform-approvals");
      await openCard(slackPage, id);
      await slackPage.page.getByTestId("modal-submit").click();
      await slackPage.modal.getByText("Not approved yet").waitFor();
      return /Match code:\s*([A-Z0-9]{3}-[A-Z0-9]{3})/.exec((await slackPage.modal.textContent()) ?? "")?.[1] ?? "";
    },
  );
  assert.notEqual(shown, "", "a match code in Slack");
  const opened = context.waitForEvent("page");
  await slackPage.modal.getByRole("link", { name: `Sign in and approve ${id}` }).click();
  const tab = await opened;
  const pages = new SlackPage(tab, { folder: pictures, prefix: "step-up" });
  await pages.step("the page shows the same code", () => tab.getByText(`Match code: ${shown}`).waitFor());
  await throughBoth(pages, "Finn", "Confirm with your security key");
  await pages.step("and once more before he approves", () => tab.getByText(`Match code: ${shown}`).waitFor());
  await press(pages, "he approves it", `Approve ${id}`);
  await pages.step("it is approved by him", () => tab.getByText(`You approved ${id}`).first().waitFor());
  await tab.close();
  await slackPage.step("the card says that it is done", async () => {
    await slackPage.closeModal();
    await cardOf(slackPage, id).getByText("Done and verified").waitFor({ timeout: 30_000 });
    await slackPage.be("ana");
    await slackPage.openChannel("general");
    await slackPage.type("/ops get configmap/checkout-settings -n shop");
    await slackPage.message("No configmaps checkout-settings").waitFor();
  });
});

test("a minute by her own credentials: she may, and when it is over she may no longer", async () => {
  const id = await slackPage.step("she asks for it for a minute", async () => {
    await slackPage.type(typed.minute);
    const answer = slackPage.message("Grant ana read-logs in data", "for 1m", "Its card is in");
    await answer.waitFor();
    return requestIn(answer);
  });
  await countersigned(slackPage, id, ["ben", "finn"]);
  await slackPage.step("ana reads the pods of data", async () => {
    await slackPage.be("ana");
    await slackPage.openChannel("general");
    await slackPage.type("/ops get pods -n data");
    await slackPage.message("etl-", "Running").waitFor();
    await slackPage.type(typed.temp);
    await slackPage.message(id, "read-logs").waitFor();
  });
  await slackPage.step("it ends by itself, and the cluster says no again", async () => {
    await ended(slackPage, id, 90_000);
    await slackPage.openChannel("general");
    await slackPage.type("/ops get pods -n data");
    await slackPage.page.getByTestId("messages").getByText(lacks).nth(1).waitFor();
  });
  await slackPage.step("her home shows what she asked for, and what she still holds", async () => {
    await slackPage.openHome();
    const home = slackPage.page.getByTestId("home");
    await home.getByText("My requests").waitFor();
    await home.getByText(id).first().waitFor();
    await home.getByText(granted.id).first().waitFor();
  });
});

test("the ten minutes end by themselves: the cluster refuses the token, and everybody is told", async () => {
  assert.equal(await podsBy(granted), 200, "it works until then");
  demo.signal("SIGUSR2");
  await slackPage.step("it has ended", () => ended(slackPage, granted.id, 60_000));
  assert.equal(await podsBy(granted), 401);
  await slackPage.step("a direct message says so too", async () => {
    await slackPage.openDirect();
    await slackPage.message("read-logs in data on production has ended", "it expired").waitFor();
  });
  await slackPage.step("nothing of it is left on her home", async () => {
    await slackPage.openHome();
    const home = slackPage.page.getByTestId("home");
    await home.getByText("My requests").waitFor();
    await home.getByText("My access").waitFor({ state: "detached" });
  });
});

/** Past the bot: what kubectl does with the kubeconfig. */
const podsBy = (access: typeof granted): Promise<number> => statusOver(access, "/api/v1/namespaces/data/pods");

async function countersigned(slackPage: SlackPage, id: string, names: readonly ("ben" | "finn")[]): Promise<void> {
  for (const name of names)
    await slackPage.step(`${name} countersigns`, async () => {
      await slackPage.be(name);
      await slackPage.openChannel("platform-approvals");
      await approve(slackPage, id);
    });
  await slackPage.step("the card says that it is active", async () => {
    await cardOf(slackPage, id).getByText("Done and verified").waitFor({ timeout: 30_000 });
  });
}

/** Its request's story says so. */
async function ended(slackPage: SlackPage, id: string, withinMs: number): Promise<void> {
  await slackPage.openChannel("platform-approvals");
  await cardOf(slackPage, id).getByTestId("replies").click();
  await slackPage.page.getByTestId("thread-messages").getByText("has ended").waitFor({ timeout: withinMs });
}

async function requestIn(answer: Locator): Promise<string> {
  const id = /r-[a-z0-9]{7}/.exec((await answer.textContent()) ?? "")?.[0];
  assert.ok(id, "the answer names the request");
  return id;
}
