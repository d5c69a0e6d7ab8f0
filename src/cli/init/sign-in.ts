// Adds company sign-in: the provider, the groups that it knows, and impersonation in each cluster.
import { at, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { botObjectName } from "../../core/kube/installation.ts";
import { UsageError } from "../args.ts";
import { shellWord } from "../output.ts";
import { checkHttpsUrl, checkLine } from "./answers.ts";
import { askSecret } from "./ask-secret.ts";
import { commandPrefix } from "./cluster-setup.ts";
import { type Draft, installationOf } from "./draft.ts";
import { exposePath } from "./ingress.ts";
import { requireSignedInApprovers } from "./policies.ts";
import type { Questions } from "./questions.ts";
import { webRedirectStep } from "./web.ts";

export async function addSignIn(questions: Questions, draft: Draft, env: NodeJS.ProcessEnv): Promise<void> {
  const { config } = draft;
  if (at(config.json, "identity") !== undefined) throw new UsageError(`${config.file} has sign-in already.`);
  const askText = (flag: string, message: string, check = checkLine) => questions.text({ flag, message, check });
  const url = await askText("url", "Under which address do browsers reach the bot?", checkHttpsUrl);
  const baseUrl = url.replace(/\/+$/, "");
  questions.say(
    `At your identity provider, register a confidential client whose ID token has the claims email and groups. Its redirect URI is\n${baseUrl}/login/provider/callback`,
  );
  const issuer = await askText("issuer", "The provider's issuer URL", checkHttpsUrl);
  const clientId = await askText("client-id", "The client's id");
  await askSecret({ questions, draft, env }, "OIDC_CLIENT_SECRET", "The client's secret");
  questions.say(
    `In the Slack app, under OAuth & Permissions, add the user token scopes openid and profile, and the redirect URL\n${baseUrl}/login/slack/callback`,
  );
  const slackClientId = await askText("slack-client-id", "The Slack app's Client ID (Basic Information)");
  await askSecret(
    { questions, draft, env },
    "SLACK_CLIENT_SECRET",
    "The Slack app's Client Secret (Basic Information)",
  );
  const provider = { title: new URL(issuer).hostname, issuer, clientId, groupsClaim: "groups", claims: ["email"] };
  config.set(["identity"], { baseUrl, provider, slack: { clientId: slackClientId } });
  config.unfold(["identity"]);

  const idpGroups = await addIdpGroups(questions, draft);
  requireSignedInApprovers(draft);
  const prefix = await questions.text({
    flag: "user-prefix",
    message: "What do the clusters put before people's names and groups?",
    initial: "oidc:",
    check: (answer) => (/^[!-~]*$/.test(answer) ? null : "Write it without spaces."),
  });
  const impersonation: JsonObject = {
    user: { claim: "email", prefix },
    ...(idpGroups.length > 0 && { groups: { from: "idp", prefix, only: idpGroups } }),
  };
  for (const [index, cluster] of listAt(config.json, "clusters").entries()) {
    if (at(cluster, "impersonation") !== undefined) continue;
    config.set(["clusters", index, "impersonation"], impersonation);
    config.unfold(["clusters", index]);
  }
  exposePath(draft, baseUrl, "/login");
  const webUrl = textAt(config.json, "web", "baseUrl");
  if (webUrl !== "") draft.manualSteps.push(webRedirectStep(webUrl));
  const groups = idpGroups.map((group) => ` --group ${shellWord(prefix + group)}`).join("") || " --user NAME";
  const bindCommand = (cluster: Json): string =>
    `\n  ${commandPrefix("kubectl", draft, textAt(cluster, "name"))} create clusterrolebinding ${botObjectName(installationOf(draft))}-people --clusterrole view${groups}`;
  draft.manualSteps.push(
    `People will read with their own rights. Where they have none:${listAt(config.json, "clusters").map(bindCommand).join("")}`,
  );
  draft.addsSignIn = true;
}

/** With sign-in, Slack's user groups allow nothing, so each group needs its name at the provider. */
async function addIdpGroups(questions: Questions, { config }: Draft): Promise<readonly string[]> {
  const added: string[] = [];
  for (const [index, group] of listAt(config.json, "groups").entries()) {
    const name = textAt(group, "name");
    const isAsked =
      ["engineers", "approvers"].includes(name) ||
      (questions.isInteractive && at(group, "slackUserGroup") !== undefined);
    if (!isAsked || at(group, "idpGroups") !== undefined) continue;
    const message = `Which group of the provider are the ${name}?`;
    const idpGroup = await questions.text({ flag: `idp-${name}`, message, check: checkLine });
    config.set(["groups", index, "idpGroups"], [idpGroup]);
    added.push(idpGroup);
  }
  return [...new Set(added)];
}
