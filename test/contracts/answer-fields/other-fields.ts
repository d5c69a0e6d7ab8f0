// The fields that the clients of GitHub Actions, the issue trackers and GitHub's teams demand.
import type { Findings } from "./replay.ts";

/** `unnamed`: GitHub's description does not promise these. */
export const actions: Findings = {
  named: {
    "GET /": "default_branch",
    "GET /actions/runs":
      "workflow_runs.actor.login workflow_runs.conclusion workflow_runs.created_at workflow_runs.display_title workflow_runs.event workflow_runs.head_branch workflow_runs.head_repository.full_name workflow_runs.head_sha workflow_runs.html_url workflow_runs.id workflow_runs.path workflow_runs.run_attempt workflow_runs.status workflow_runs.triggering_actor.login",
    "GET /actions/runs/ID":
      "actor.login conclusion created_at display_title event head_branch head_repository.full_name head_sha html_url id path run_attempt status triggering_actor.login",
    "GET /actions/runs/ID/attempts/ID/jobs":
      "jobs.conclusion jobs.id jobs.name jobs.status jobs.steps.conclusion jobs.steps.name jobs.steps.status",
    "GET /actions/runs/ID/pending_deployments": "environment.name",
    "GET /actions/workflows": "workflows",
    "GET /compare/ID...ID": "ahead_by behind_by commits.commit.author commits.commit.message commits.sha html_url",
    "GET /contents/.github/workflows/deploy.yml": "content",
    "GET /deployments": "created_at id sha",
    "GET /deployments/ID/statuses": "state",
    "GET /environments": "environments.name",
    "GET /environments/production/deployment_protection_rules":
      "custom_deployment_protection_rules.app.id custom_deployment_protection_rules.enabled",
    "GET /git/ref/heads/NAME": "object.sha object.type",
    "GET /git/ref/tags/NAME": "object.sha object.type",
    "GET /git/tags/ID": "object.sha object.type",
    "POST /actions/workflows/ci.yml/dispatches": "workflow_run_id",
  },
  unnamed: {
    "GET /actions/runs": "workflow_runs.actor",
    "GET /actions/runs/ID": "actor",
    "GET /compare/ID...ID": "commits.commit.author.name",
    "GET /deployments/ID/statuses": "log_url",
  },
};

/** `unnamed`: a tracker reports an unknown outcome without a reason. */
export const githubIssues: Findings = {
  named: {
    "GET /": "has_issues",
    "GET /issues": "body html_url number",
    "GET /issues/ID": "state",
  },
  unnamed: {
    "POST /issues": "html_url number",
  },
};

/** `unnamed`: as for GitHub's issues. */
export const gitlabIssues: Findings = {
  named: {
    "GET /": "issues_access_level",
    "GET /issues": "description iid web_url",
    "GET /issues/ID": "moved_to_id state",
  },
  unnamed: {
    "POST /issues": "iid web_url",
  },
};

export const teams: Findings = {
  named: {
    "GET /memberships/ana": "state",
    "GET /teams/breakers-night/memberships/ana": "state",
    "GET /teams/breakers/memberships/ana": "state",
    "GET /teams/breakers/teams": "slug",
    "GET /user/ID": "id login",
    "PUT /teams/breakers/memberships/ana": "state",
  },
  unnamed: {},
};
