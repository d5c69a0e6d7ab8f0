// Builds the text that the terminal shows when the demo is up.
import { callerCommand } from "./caller.ts";
import { installCommand } from "./database/library.ts";
import { demoGreeting, gitGreeting, signInGreeting } from "./greeting.ts";
import type { WebAddresses } from "./pager/section.ts";

export interface WelcomeFacts {
  readonly pageUrl: string;
  readonly kept: { readonly file: string; readonly replaced: string | null };
  readonly isSample: boolean;
  readonly canSignIn: boolean;
  /** Null where the configuration has no agents. */
  readonly mcpUrl: string | null;
  readonly web: WebAddresses | null;
  readonly hasGit: boolean;
  readonly lacksDatabaseLibrary?: boolean;
  /** Where the approval service listens; null where the configuration has no caller. */
  readonly callerPort: number | null;
}

export function welcomeText(facts: WelcomeFacts): string {
  const { pageUrl, kept, isSample, canSignIn, mcpUrl, hasGit, callerPort } = facts;
  const [alerts, why, fix, , recovery] = demoGreeting;
  const [login, remove, grant] = signInGreeting;
  const steps = isSample
    ? `
  1. The alert: as Ana, in #payments   ${alerts?.text}
  2. The cause                         ${why?.text}
  3. The fix                           ${fix?.text}
  4. The approval: as Ben, then Finn   press “Review and approve” in #platform-approvals
  5. The recovery: as Ana              ${recovery?.text}
`
    : "\n  Type /ops status in any channel, and /ops help. Changes are made on your cluster, with your kubeconfig's rights.\n";
  const signIn = canSignIn
    ? `
  More to try:
  6. As Ana, then as Finn              ${login?.text}
  7. As Ana, delete something          ${remove?.text}
     As Finn, approve it with his key: the code of the page must be the one in Slack.
  8. As Ana, ask for what she lacks, for ten minutes; Ben and Finn countersign:
     ${grant?.text}
`
    : "";
  const agent =
    mcpUrl === null
      ? ""
      : `  9. After step 6, connect your own agent and sign in as Ana. It reads and proposes; people approve:
     claude mcp add --transport http countersign ${mcpUrl}
     Or use a second terminal:
     countersign login ${new URL(mcpUrl).origin}
     countersign ops restart search because it is slow
`;
  const git = hasGit
    ? `\n  As Ana, change a service by a pull request; Ben and Finn approve:\n     ${gitGreeting.text}\n`
    : "";
  const caller =
    callerPort === null
      ? ""
      : `\n  As a pipeline, ask for an approval of your own action:\n     ${callerCommand(callerPort)}\n`;
  const database = facts.lacksDatabaseLibrary
    ? `\n  For a sample database, install PGlite beside countersign, and start with --fresh:\n     ${installCommand}\n`
    : "";
  const replaced =
    kept.replaced === null
      ? ""
      : `\n  The configuration was for another cluster; the old one is kept as ${kept.replaced}`;
  return `
Countersign is running, with a local Slack${isSample ? " and a sample cluster" : ""}. No account is needed.

  Open    ${pageUrl}
${steps}${signIn}${agent}${webText(facts.web)}${git}${caller}${database}
  The policy is in ${kept.file}: change it and start again.${replaced}
  Ctrl-C stops it; the next start goes on where this one ended, --fresh starts over.

`;
}

function webText(web: WebAddresses | null): string {
  if (web === null) return "";
  return `
  Without Slack, after /ops login as Ana, Ben and Finn:
     The bot's web page                ${web.webUrl}
     The pager, which takes Slack down ${web.pagerUrl}
`;
}
