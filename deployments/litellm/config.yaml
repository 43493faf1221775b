# LiteLLM's proxy, with budgets that hold over all regions. quorate.py must be in the same folder.
# Use Python 3.12 or later: on older versions, the proxy can crash (CPython issue 148891).
#
#   QUORATE_URL=http://127.0.0.1:8080 QUORATE_CLIENT_TOKEN=... litellm --config config.yaml
model_list:
  - model_name: gpt
    litellm_params: {model: openai/gpt-4o-mini, api_key: os.environ/OPENAI_API_KEY}
litellm_settings:
  callbacks: quorate.hook
