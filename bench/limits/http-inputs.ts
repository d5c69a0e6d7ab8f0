// HTTP bodies for the limits benchmark: /mcp, the webhooks, and Slack in HTTP mode.
import { createHmac } from "node:crypto";
import { signatureOf } from "../../demo/slack/http-transport.ts";
import { alertOn, webhookToken } from "../../test/support/incidents.ts";
import { ana } from "../../test/support/test-env.ts";
import { command, emptyMaps, expect, githubSecret, type Inputs, nested, type Services, times } from "./services.ts";

/** The status and the text of the answer. */
async function post(
  { testEnv }: Services,
  path: string,
  sent: { body: string | Blob; headers?: object },
): Promise<string> {
  const headers = { "content-type": "application/json", ...sent.headers };
  const answer = await fetch(`${testEnv.baseUrl}${path}`, { method: "POST", headers, body: sent.body });
  return `${answer.status} ${await answer.text()}`;
}

function mcp(around: Services, body: string | Blob): Promise<string> {
  const headers = { authorization: `Bearer ${around.testEnv.tokenFor(ana)}`, "mcp-protocol-version": "2025-11-25" };
  return post(around, "/mcp", { body, headers: { ...headers, accept: "application/json, text/event-stream" } });
}

const ping = (padding: string): string => `{"jsonrpc":"2.0","id":1,"method":"ping","params":{"padding":${padding}}}`;
const tooMany = (status: number) => new RegExp(`^${status} .*has more than [\\d,]+ JSON values`);

export const mcpInputs: Inputs = {
  // It loads the SDK.
  "mcp.first-call": async (around) => expect(await mcp(around, ping("1")), /^200/),
  "mcp.most-values": async (around) => expect(await mcp(around, ping(emptyMaps(99_000))), /^200/),
  "mcp.too-many-values": async (around) => expect(await mcp(around, emptyMaps(6_500_000)), tooMany(413)),
  "mcp.too-deep": async (around) => expect(await mcp(around, nested(9_000_000)), /^413 .*deeper than 200/),
  "mcp.sixteen-large-calls": async (around) => {
    const body = new Blob([ping(`"${"x".repeat(19_000_000)}"`)]);
    const answers = await Promise.all(times(16, () => mcp(around, body)));
    for (const answer of answers) expect(answer, /^200|^429 .*Other large calls/);
    expect(answers.join("\n"), /^200/m);
  },
};

function slack(around: Services, body: string): Promise<string> {
  const timestamp = String(Math.floor(Date.now() / 1_000));
  const signature = signatureOf(around.testEnv.slack.signingSecret, timestamp, body);
  const headers = { "x-slack-request-timestamp": timestamp, "x-slack-signature": signature };
  return post(around, "/slack/events", { body, headers });
}

export const slackInputs: Inputs = {
  "slack.most-values": async (around) =>
    expect(await slack(around, `{"type":"url_verification","challenge":"c","padding":${emptyMaps(99_000)}}`), /^200/),
  "slack.too-many-values": async (around) => expect(await slack(around, emptyMaps(1_300_000)), tooMany(413)),
};

const admission = (around: Services, body: string | Blob) => post(around, "/admission/production", { body });

export const webhookInputs: Inputs = {
  "github.too-many-values": async (around) => {
    const body = emptyMaps(340_000);
    const signature = `sha256=${createHmac("sha256", githubSecret).update(body).digest("hex")}`;
    const headers = { "x-hub-signature-256": signature, "x-github-event": "deployment_protection_rule" };
    expect(await post(around, "/github", { body, headers }), tooMany(400));
  },
  "admission.too-many-values": async (around) => expect(await admission(around, emptyMaps(2_400_000)), tooMany(400)),
  "admission.fifty-large-calls": async (around) => {
    const body = new Blob([`{"request":{"uid":"1","object":{"items":${emptyMaps(490_000)}}}}`]);
    const answers = await Promise.all(times(50, () => admission(around, body)));
    for (const answer of answers) expect(answer, /^200 .*"allowed":false|^503 other large requests/);
  },
};

const alerts = (around: Services, body: string) =>
  post(around, "/alertmanager", { body, headers: { authorization: `Bearer ${webhookToken}` } });

/** As kube-prometheus-stack's: 1.5 kB each, with 30 labels. */
function delivery(status: string): string {
  const labels = Object.fromEntries(times(26, (index) => [`label_${index}`, `the-value-of-label-${index}`]));
  const annotations = { summary: "Pod is crash looping.", runbook_url: "https://runbooks.example/kubepodcrashlooping" };
  const generatorURL = "https://prometheus.example/graph?g0.expr=kube_pod_container_status_waiting_reason+%3E%3D+1";
  const more = (index: number) => ({
    status,
    annotations,
    generatorURL,
    fingerprint: index.toString(16).padStart(16, "0"),
  });
  return JSON.stringify({ alerts: times(20_000, (at) => alertOn(`service-${at % 10}`, labels, more(at))) });
}

export const alertInputs: Inputs = {
  "alerts.too-many-values": async (around) => expect(await alerts(around, emptyMaps(10_000_000)), tooMany(400)),
  "alerts.long-summary": async (around) => {
    const alert = alertOn("checkout", {}, { annotations: { summary: "retry=3 ".repeat(3_000_000) } });
    expect(await alerts(around, JSON.stringify({ alerts: [alert] })), /^200/);
  },
  "alerts.20000-firing": async (around) => {
    const [delivered] = await Promise.all([alerts(around, delivery("firing")), command(around, "whoami", /You are/)]);
    expect(delivered, /^200/);
  },
  "alerts.20000-resolved": async (around) => expect(await alerts(around, delivery("resolved")), /^200/),
};
