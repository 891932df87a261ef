"""The comparison of costs with another build of this server; __main__.py describes it."""
