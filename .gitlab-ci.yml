# Runs checks and tests for each merge request and each push, but not twice for a branch that has a merge request.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS
      when: never
    - when: always

stages: [test, release]

.tests:
  stage: test
  image: python:3.15-bookworm  # make fetches the Rust that packaging/fetch_rust.py pins
  before_script:
    - export PATH="$PWD/.cache/rust/bin:$PATH"
  interruptible: true
  timeout: 60m
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_COMMIT_TAG == null
      variables:
        SKIP_TRANSLATIONS: "true"

# Each stage of .ci/run is a job. Those with network namespaces and mounts need a privileged runner.
ci:
  extends: .tests
  parallel:
    matrix:
      - STAGE: [check, demo, cluster-faults, quick-tests, slow-tests, carriers, outages, faults, packages]
  script:
    - .ci/run $STAGE

site:
  extends: .tests
  script:
    - .ci/run site
  artifacts:
    paths: [build/site/]

# A new advisory must not fail a merge request that has nothing to do with it.
scheduled:
  extends: .tests
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  parallel:
    matrix:
      - STAGE: [audit, coverage]
  variables:
    OSV: https://api.osv.dev
  script:
    - .ci/run $STAGE

# Tries the newest Python dependencies, beyond the bounds in pyproject.toml. It needs a pipeline schedule in the project.
newest-libraries:
  extends: .tests
  timeout: 120m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  variables:
    PYTEST_ADDOPTS: --ignore=tests/project/test_requirements.py  # it expects the pinned versions
  script:
    - make tools install
    - .venv/bin/python scripts/install_newest.py
    - make test-all

# Builds the files of a release and attaches them, when a tag from `make release` is pushed to GitLab.
# The container image is among them if the runner is privileged.
release:
  stage: release
  image: python:3.15-bookworm
  timeout: 90m
  rules:
    - if: $CI_COMMIT_TAG =~ /^v/
  script:
    - apt-get update && apt-get install --yes --no-install-recommends jq
    - test "$CI_COMMIT_TAG" = "v$(python3 packaging/versions.py)"
    - make dist ARCHITECTURES="x86_64 aarch64" URL="$CI_PROJECT_URL"
    - |
      project=$CI_API_V4_URL/projects/$CI_PROJECT_ID
      files=$project/packages/generic/trunkline/${CI_COMMIT_TAG#v}
      for file in dist/*; do
        curl --fail-with-body --header "JOB-TOKEN: $CI_JOB_TOKEN" --upload-file "$file" "$files/${file#dist/}"
      done
      jq --null-input --arg tag "$CI_COMMIT_TAG" --arg files "$files" --arg notes "$(python3 packaging/release.py --notes)" \
        '{tag_name: $tag, name: "trunkline \($tag[1:])", description: $notes,
          assets: {links: [$ARGS.positional[] | ltrimstr("dist/") | {name: ., url: "\($files)/\(.)"}]}}' --args dist/* |
        curl --fail-with-body --header "JOB-TOKEN: $CI_JOB_TOKEN" --json @- "$project/releases"
