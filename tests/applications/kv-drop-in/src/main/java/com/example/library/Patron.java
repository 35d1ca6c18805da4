package com.example.library;

import java.io.Serial;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.userdetails.UserDetails;

/** The principal of a login. Its roles are a collection of Hibernate. */
@Entity
class Patron implements UserDetails {

	@Serial
	private static final long serialVersionUID = 1L;

	@Id
	private String name;

	private String password;

	@ElementCollection(fetch = FetchType.EAGER)
	@SuppressWarnings("serial")
	private Set<String> roles;

	protected Patron() {
	}

	Patron(String name, String password, Set<String> roles) {
		this.name = name;
		this.password = password;
		this.roles = new HashSet<>(roles);
	}

	@Override
	public String getUsername() {
		return this.name;
	}

	@Override
	public String getPassword() {
		return this.password;
	}

	@Override
	public Collection<GrantedAuthority> getAuthorities() {
		return AuthorityUtils.createAuthorityList(this.roles);
	}

}
