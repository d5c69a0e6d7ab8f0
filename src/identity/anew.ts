// What to do in Slack when a sign-in is over, by what it was for.
import type { SignInPurpose } from "../core/records/sign-in.ts";

/** How to come by another link. */
export function anewWords(purpose: SignInPurpose): string {
  switch (purpose.kind) {
    case "link":
      return "For a new link, type in Slack: `/ops login`";
    case "vote":
      return `For a new link, approve ${purpose.input.request} again on its card in Slack.`;
    case "hand-over":
      return `For a new link, type in Slack: \`/ops kubeconfig ${purpose.grant}\``;
  }
}

/** Where to see what came of a finished one. */
export function doneWords(purpose: SignInPurpose): string {
  switch (purpose.kind) {
    case "link":
      return "To see your account, type in Slack: `/ops whoami`";
    case "vote":
      return `To see the result, type in Slack: \`/ops request ${purpose.input.request}\``;
    case "hand-over":
      return `To see where it stands, type in Slack: \`/ops kubeconfig ${purpose.grant}\``;
  }
}
