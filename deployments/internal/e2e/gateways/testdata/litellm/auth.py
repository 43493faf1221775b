"""Keys are like acme/search/ann here. A real proxy has keys, teams and organisations in its database."""

from litellm.proxy._types import UserAPIKeyAuth


async def authenticate(request: object, api_key: str) -> UserAPIKeyAuth:
    organisation, team, user = (name or None for name in api_key.split("/"))
    return UserAPIKeyAuth(api_key=api_key, org_id=organisation, team_id=team, user_id=user)
