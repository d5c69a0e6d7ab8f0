// Calls an API server as kubectl does: over TLS, with a token, trusting only the kubeconfig's authority.
import { get } from "node:https";

export function statusOver(
  { server, token, ca }: { readonly server: string; readonly token: string; readonly ca: string },
  path: string,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const options = { ca, agent: false, headers: { authorization: `Bearer ${token}` } };
    get(server + path, options, (answer) => resolve(answer.resume().statusCode ?? 0)).on("error", reject);
  });
}
