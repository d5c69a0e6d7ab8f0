// The commands that the demo suggests to a newcomer first.
import type { WebAddresses } from "./pager/section.ts";
import type { PageState } from "./slack/page-protocol.ts";

/** The story: alert, why, fix, approval, recovery. */
export const demoGreeting: PageState["greeting"] = [
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops alerts",
    why: "The alert: Ana is on call, and 31% of checkout's requests fail.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops why is checkout broken",
    why: "The cause: revision 42 crashes. Why? under the alert asks the same.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops rollback checkout because release 42 crashes",
    why: "The fix, or press Roll back to 41 in the answer. Nothing changes until two others approve.",
  },
  {
    as: "U0BEN0001",
    where: "#platform-approvals",
    text: "/ops approvals",
    why: "The approval: press Review and approve as Ben, then as Finn, and it rolls back.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops metrics errors checkout --share",
    why: "The recovery: errors are back under 1%. The plot in the thread marks the release and the rollback.",
  },
];

/** Where people can sign in. */
export const signInGreeting: PageState["greeting"] = [
  {
    as: "U0ANA0001",
    where: "#general",
    text: "/ops login",
    why: "Says which human Ana is: from then on the cluster answers by her own rights. Do it as Finn too.",
  },
  {
    as: "U0ANA0001",
    where: "#general",
    text: "/ops delete configmap/checkout-settings -n shop because nothing reads it",
    why: "One is enough to delete, if it is surely him: Finn's approval opens a sign-in with his key. Compare the match codes.",
  },
  {
    as: "U0ANA0001",
    where: "#general",
    text: "/ops grant me read-logs on data for 10m --as token because the nightly load fails",
    why: "What Ana lacks, for ten minutes. Ben and Finn countersign; a message brings her the kubeconfig, once; the cluster ends it.",
  },
  {
    as: "U0ANA0001",
    where: "#general",
    text: "/ops temporary",
    why: "Everything that ends by itself, and when. The same stands on the Home of the app, beside what waits for you.",
  },
];

export const gitGreeting: PageState["greeting"][number] = {
  as: "U0ANA0001",
  where: "#payments",
  text: "/ops set image coupons app=registry.acme.example/marketing/coupons:v1.5.0",
  why: "Argo CD deploys coupons from Git. Once Ben and Finn approve, the card follows a pull request to the pods.",
};

export const execGreeting: PageState["greeting"] = [
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops exec cart flush-cache key=user-42",
    why: "A command that the configuration names takes one approval, Ben's. Its output goes to Ana alone.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops exec cart -- nslookup payments",
    why: "A command of her own is a high risk, and takes Ben and Finn. The sample cluster only plays it.",
  },
];

export const databaseGreeting: PageState["greeting"] = [
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops db orders",
    why: "A forgotten transaction blocks three queries. Press Kill session 4711, and approve as Ben. These sessions are played.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops sql orders find-order id=1042",
    why: "A query that the configuration names takes no approval. Its rows go to Ana alone.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops sql orders -- SELECT id, status, total FROM orders WHERE id > 1040 ORDER BY id",
    why: "A read of her own takes Ben's approval. It really runs, in PGlite.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops sql orders --max-rows 1 because it is paid -- UPDATE orders SET status = 'paid' WHERE id = 1042",
    why: "A write takes Ben and Finn, and may change only as many rows as they approve.",
  },
  {
    as: "U0ANA0001",
    where: "#payments",
    text: "/ops sql orders --max-rows 1 because it is a duplicate -- DELETE FROM orders WHERE id = 1043",
    why: "The order's three items would go with it. That is four rows, so the bot rolls it back.",
  },
];

export const agentGreeting = (mcpUrl: string): PageState["greeting"][number] => ({
  as: "U0ANA0001",
  where: "#general",
  text: "/ops whoami",
  why: `Once Ana has signed in, her agent can read and propose. Give Claude Code or VS Code the MCP address ${mcpUrl}`,
});

export function webLinks(web: WebAddresses | null): PageState["links"] {
  if (web === null) return [];
  return [
    { label: "The bot's web page", href: web.webUrl, why: "Requests and votes without Slack. Type /ops login first." },
    { label: "The pager", href: web.pagerUrl, why: "Take this Slack down there, and roll back without it." },
  ];
}
