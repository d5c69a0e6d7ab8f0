// The part of the demo's configuration that turns the web page on, and the addresses that follow from it.
import type { Config } from "../../src/core/config/config.ts";
import { callsUrlOf, originOf, type SignInAddresses, webOriginOf } from "../sign-in/addresses.ts";

export function webSection({ botPort, pagerPort }: SignInAddresses): string {
  if (pagerPort === undefined) return "";

  return `web: # requests and votes in a browser, also while Slack is down
  baseUrl: ${webOriginOf(botPort)}
  pager: # the demo's own, which only shows its calls
    url: ${callsUrlOf(pagerPort)}
    allowPrivateNetwork: true
`;
}

export interface WebAddresses {
  readonly webUrl: string;
  readonly pagerUrl: string;
  readonly pagerPort: number;
}

/** Null unless the configuration has the web page with the demo's pager. */
export function webAddresses({ web }: Config, addresses: SignInAddresses | null): WebAddresses | null {
  const pagerPort = addresses?.pagerPort;
  if (web === null || pagerPort === undefined) return null;
  return { webUrl: `${web.baseUrl}/web`, pagerUrl: `${originOf(pagerPort)}/`, pagerPort };
}
