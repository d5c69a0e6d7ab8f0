// Configures the demo's Git host.
import { repositoryName, repositoryUrl } from "./seed.ts";

export const gitPortVariable = "GITEA_PORT";

export const gitSection = `gitea: # answered by the demo itself, which sets the port
  - url: http://127.0.0.1:\${${gitPortVariable}}
    allowPrivateNetwork: true
    repositories:
      - name: ${repositoryName} # Argo CD deploys coupons from it
        delivery: pullRequest
        urls: [${repositoryUrl}]
`;
