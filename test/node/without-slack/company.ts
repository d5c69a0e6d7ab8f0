// A company that has removed permanent access, and has the web page, a pager, and passkeys for Ben and Chloe.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { openChromium } from "../../browser/chromium.ts";
import { openPhone, type Phone } from "../../browser/phone.ts";
import { openGuide } from "../guide/page.ts";
import { addSettings } from "../guide/settings.ts";
import { startSignedInCompany } from "../guide/signed-in-company.ts";
import { busyboxLayer, layerOf, pushImage } from "../images.ts";
import { checkoutManifest } from "../installed/company.ts";
import { nodeAddress } from "../network.ts";

const steps = ["2. Prepare two accounts", "3. Give people what replaces kubectl", "5. Remove the rights", "6. Refuse"];

export async function startCompanyWithPage(t: TestContext) {
  const company = await startSignedInCompany(t);
  const pager = await startPager(t);
  const baseUrl = `http://localhost:${company.ingress.port}`;
  addSettings(join(company.cwd, "countersign.yaml"), {
    web: { baseUrl, pager: { url: pager.url, allowPrivateNetwork: true } },
  });
  await createWorkloads(company);

  const guide = openGuide(company);
  for (const step of steps) await guide.follow(step);
  company.actAs("ana");
  company.ingress.honourReadiness();

  const browser = await openChromium();
  t.after(() => browser.close());
  const phones = {
    ana: await openPhone(browser, "ana"),
    ben: await openPhone(browser, "ben"),
    chloe: await openPhone(browser, "chloe"),
  };
  await company.logIn("Finn");
  await enrol(company, phones.ben, "Ben", ["chloe", "finn"]);
  await enrol(company, phones.chloe, "Chloe", ["ben", "finn"]);
  return { ...company, webUrl: `${baseUrl}/web`, calls: pager.calls, phones };
}

async function startPager(t: TestContext) {
  const calls: { text: string; link: string }[] = [];
  const server = createServer((request, response) => {
    json(request).then(
      (call) => {
        calls.push(call);
        response.writeHead(202).end();
      },
      () => response.writeHead(400).end(),
    );
  });
  await once(server.listen(0, nodeAddress), "listening");
  t.after(() => server.close());
  return { calls, url: `http://${nodeAddress}:${server.address().port}/calls` };
}

/** The image `fragile` serves until `/state/crash` exists. That file outlasts the container. */
async function createWorkloads({ cwd, run }): Promise<void> {
  const script = "httpd -p 8080 -h /www; until [ -e /state/crash ]; do sleep 1; done; exit 1";
  const layers = [busyboxLayer(), layerOf({ "/www/index.html": "fragile" })];
  await pushImage("checkout:fragile", layers, { Cmd: ["sh", "-c", script], User: "1000" });

  const state =
    "          volumeMounts: [{ name: state, mountPath: /state }]\n      volumes: [{ name: state, emptyDir: {} }]\n";
  const manifests = ["pay", "bill"].map((name) => checkoutManifest("v1").replaceAll(": checkout", `: ${name}`) + state);
  writeFileSync(join(cwd, "more.yaml"), manifests.join("---\n"));
  await run("kubectl create -f more.yaml; kubectl -n shop rollout status deployment --timeout=2m");
}

async function enrol({ say, waitFor }, phone: Phone, name: string, approvers: readonly string[]): Promise<void> {
  const [link] = /http:\S+\?s=[\w-]{43}/.exec(await say(`${name}: passkey add because I am on call`));
  await phone.open(link);
  await phone.press("Continue with Slack", name, `Sign in as ${name}`, "Add a passkey", "Continue");
  await phone.press("Go on in this browser", "Make the passkey");

  const printed = /(?:[\da-f]{4} ){7}[\da-f]{4}/;
  const [fingerprint] = printed.exec(await phone.reads(printed));
  await waitFor(new RegExp(`${fingerprint}.*\\[Review and approve\\]`, "s"), 15_000);
  for (const approver of approvers) await say(`${approver}: approve`);
  await waitFor(/done and verified/i);
}
