// Hints on what to do in Slack after a sign-in has ended, by the sign-in's purpose.
import type { SignInPurpose } from "../core/records/sign-in.ts";

/** Says how to get a new link. */
export function formatNewLinkHint(purpose: SignInPurpose): string {
  switch (purpose.kind) {
    case "link":
      return "For a new link, type in Slack: `/ops login`";
    case "vote":
      return `For a new link, approve ${purpose.input.request} again on its card in Slack.`;
    case "hand-over":
      return `For a new link, type in Slack: \`/ops kubeconfig ${purpose.grant}\``;
    case "recording":
      return `For a new link, type in Slack: \`/ops recording ${purpose.shell}\``;
    case "enrolment":
      return "For a new link, type in Slack: `/ops passkey add`";
  }
}

/** Says where to see the result of a finished sign-in. */
export function formatSignInResultHint(purpose: SignInPurpose): string {
  switch (purpose.kind) {
    case "link":
      return "To see your account, type in Slack: `/ops whoami`";
    case "vote":
      return `To see the result, type in Slack: \`/ops request ${purpose.input.request}\``;
    case "hand-over":
      return `To see where it stands, type in Slack: \`/ops kubeconfig ${purpose.grant}\``;
    case "recording":
      return `To download it again, type in Slack: \`/ops recording ${purpose.shell}\``;
    case "enrolment":
      return "If you have made no passkey yet, type in Slack: `/ops passkey add`";
  }
}
